// Light or dark: follows the system until the user chooses. The browser stores the choice.
// The dashboard imports this file, and the simulator loads it as a classic script: hence the block.
{
  const KEY = 'heartwood-theme';
  const root = document.documentElement;
  const button = document.getElementById('theme');
  const systemIsDark = matchMedia('(prefers-color-scheme: dark)');

  const isDark = () => (root.dataset.theme ?? (systemIsDark.matches ? 'dark' : 'light')) === 'dark';
  const name = () => (button.textContent = isDark() ? 'Light' : 'Dark');

  const chosen = localStorage.getItem(KEY);
  if (chosen) {
    root.dataset.theme = chosen;
  }
  name();
  systemIsDark.addEventListener('change', name);
  button.addEventListener('click', () => {
    root.dataset.theme = isDark() ? 'light' : 'dark';
    localStorage.setItem(KEY, root.dataset.theme);
    name();
  });
  addEventListener('keydown', event => {
    if (event.key === 't' && !event.target.matches('input, textarea, select') && !event.ctrlKey && !event.metaKey) {
      button.click();
    }
  });
}
