// Times and durations as a planner types them. All are in minutes; a start counts from the midnight that begins the wedding day.

const HOUR = 60;
const DAY = 24 * HOUR;
const LONGEST_STEP = 10 * HOUR; // from one row to the next

/** @param {number} start */
const dayOf = (start) => Math.floor(start / DAY);

/** Reports whether a start is on the wedding day or in the following night. @param {number} start */
const onTheDay = (start) => start >= 0 && start < DAY + 6 * HOUR;

/** @param {number} start */
function clockText(start) {
  const clock = start - dayOf(start) * DAY;
  return [Math.floor(clock / HOUR), clock % HOUR].map((n) => String(n).padStart(2, '0')).join(':');
}

/**
 * A time of day. An ambiguous one has two clocks, and pm means that it is after noon and on the 12-hour clock.
 * @typedef {{clocks: number[], pm: boolean}} Reading
 */

/**
 * Reads a time such as 15:30, 1530, 3:30pm or 3p by the rule of actors/wedding/timeofday, whose testdata has the cases. Any other text has no clocks.
 * @param {string} text
 * @param {{start: number, pm: boolean}} [above] the row typed before it
 * @returns {Reading}
 */
function readClock(text, above) {
  const written = text.trim().toLowerCase().replace(/^(\d\d)(\d\d)$/, '$1h$2').replace(/^noon$/, '12pm').replace(/^midnight$/, '24:00');
  const m = /^(\d\d?)(?: ?[:.hu] ?([0-5]\d)(?:[:.]00)?)? ?(?:([ap])\.? ?m?\.?|[hu]|hrs|uhr|uur|(o['’]?clock))?$/.exec(written);
  if (!m) return { clocks: [], pm: false };
  const [hour, minute, half] = [Number(m[1]), Number(m[2] ?? 0), m[3]];
  const [clock, early] = [hour * HOUR + minute, (hour % 12) * HOUR + minute];
  if (half) return { clocks: hour > 12 ? [] : [early + (half === 'p' ? DAY / 2 : 0)], pm: half === 'p' };
  const hours24 = hour > 12 || written.startsWith('0') || /[hu]/.test(written);
  const plain = hour >= 10 && !m[4];
  if (hours24 || (plain && !above?.pm)) return { clocks: clock > DAY ? [] : [clock], pm: false };
  if (above) {
    const from = onTheDay(above.start) ? above.start : above.start - dayOf(above.start) * DAY;
    const next = from + ((early - from + 2 * DAY) % (DAY / 2));
    if (next - from <= LONGEST_STEP && onTheDay(next)) return { clocks: [next % DAY], pm: next >= DAY / 2 };
  }
  return { clocks: [early, early + DAY / 2], pm: false };
}

/**
 * Returns the start of a row at a time of day. An early one is in the following night.
 * @param {number} clock
 * @param {number | null} near the row's former start
 */
function startAt(clock, near) {
  const midnight = near === null || onTheDay(near) ? 0 : dayOf(near) * DAY;
  const afterEvening = near !== null && near - midnight >= 18 * HOUR;
  return midnight + clock + (clock < (afterEvening ? 6 : 4) * HOUR ? DAY : 0);
}

/** Reads a length such as 45, 45 min, 1h30, 1.5h or 1:30. It returns null for anything else. @param {string} text */
function readLength(text) {
  const m = /^(?:(\d+(?:[.,]\d+)?) ?(?:h[a-z]*|:) ?)?(?:(\d+) ?(?:m[a-z]*)?)?$/i.exec(text.trim());
  const length = m && Math.round(Number(m[1]?.replace(',', '.') ?? 0) * HOUR) + Number(m[2] ?? 0);
  return length !== null && length <= DAY ? length : null;
}

/** @param {number} length */
function lengthText(length) {
  const [hours, minutes] = [Math.floor(length / HOUR), length % HOUR];
  if (!hours) return minutes ? `${minutes} min` : '';
  return minutes ? `${hours} h ${String(minutes).padStart(2, '0')}` : `${hours} h`;
}

/**
 * Names a day: its weekday if the wedding has a date.
 * @param {number} day after the wedding day
 * @param {string} date of the wedding
 */
function dayText(day, date) {
  const at = new Date(Date.parse(date) + day * DAY * 60000);
  if (Number.isNaN(at.getTime())) return `${day > 0 ? '+' : '−'}${Math.abs(day)} d`;
  return at.toLocaleDateString('en', { weekday: 'short', timeZone: 'UTC' });
}
