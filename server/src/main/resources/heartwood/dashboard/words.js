// Numbers and times as people read them.

export const count = number => Math.round(number).toLocaleString('en');

export const entries = number => `${count(number)} ${number === 1 ? 'entry' : 'entries'}`;

/** A time of day, of a point in time in milliseconds. */
export function clock(millis, withSeconds = true) {
  const time = new Date(millis);
  const parts = [time.getHours(), time.getMinutes(), time.getSeconds()];
  return parts.slice(0, withSeconds ? 3 : 2).map(part => String(part).padStart(2, '0')).join(':');
}

/** A duration with its unit, such as "12 ms", "36 s" or "24 h". */
export function duration(millis) {
  const units = [['ms', 1000], ['s', 60], ['min', 60], ['h', 48], ['days', Infinity]];
  let rest = millis;
  for (const [unit, size] of units) {
    if (rest < size) {
      return `${Math.floor(rest)} ${unit}`;
    }
    rest /= size === 48 ? 24 : size;
  }
  return '';
}

/** A TTL in its two largest units, such as "1 h 59 min". One unit alone would hide up to half of it. */
export function ttlText(millis) {
  const [seconds, minutes, hours, days] = [1000, 60_000, 3_600_000, 86_400_000].map(unit => Math.floor(millis / unit));
  const [rest, unit] = days >= 2 ? [hours % 24, 'h'] : hours > 0 ? [minutes % 60, 'min'] : minutes > 0 ? [seconds % 60, 's'] : [0, ''];
  return `TTL ${duration(millis)}${rest > 0 ? ` ${rest} ${unit}` : ''}`;
}

/** A size as a number and its unit, such as ['1.5', 'GB']. */
export function size(bytes) {
  const units = ['MB', 'GB', 'TB'];
  const power = units.findLastIndex((_, i) => i === 0 || bytes >= 1024 ** (i + 2));
  return [tenths(bytes / 1024 ** (power + 2)), units[power]];
}

export const bytes = number => (number < 2 ** 20 ? `${tenths(number / 1024)} KB` : size(number).join(' '));

/** A share in percent. It is rounded down, so that one miss shows. */
export const percent = (part, whole) => tenths(Math.floor(1000 * part / whole) / 10);

/** "n1", "n1 and n2", "n1, n2 and n3". */
export const list = names => names.join(', ').replace(/, (\w+)$/, ' and $1');

/** Milliseconds to one digit after the point; a dash where there were none. */
export const tenths = millis => (millis < 0 ? '–' : millis < 100 ? millis.toFixed(1) : count(millis));
