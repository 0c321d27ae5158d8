// Refuses several lines in an input for one line. A browser would join them, so that "DEL a" and "GET b" delete both keys.

/**
 * @param {Event} event
 * @param {string | null | undefined} text what it is about to insert
 */
function check(event, text) {
  const input = event.target;
  const lineCount = (text ?? '').split(/[\r\n]/).filter(line => line.trim() !== '').length;
  if (input instanceof HTMLInputElement && lineCount > 1) {
    event.preventDefault();
    // While the message stands, Enter does not submit the text that the lines were meant to replace.
    input.setCustomValidity(`Not pasted: the text has ${lineCount} lines, and this field takes one at a time.`);
    input.reportValidity();
  }
}

/** @param {Event} event */
function forget(event) {
  if (event.target instanceof HTMLInputElement && !(event instanceof KeyboardEvent && event.key === 'Enter')) {
    event.target.setCustomValidity('');
  }
}

addEventListener('paste', event => check(event, event.clipboardData?.getData('text/plain')));
addEventListener('drop', event => check(event, event.dataTransfer?.getData('text/plain')));
addEventListener('beforeinput', event => check(event, event.data)); // A phone's keyboard pastes without the event above.
['input', 'keydown', 'focusout'].forEach(name => addEventListener(name, forget, true));
