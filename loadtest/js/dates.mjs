// The dates of the journeys. They follow from one reading of the clock, so that they agree in a run that passes midnight.
const now = Date.now();
const hour = 3600000;
const dateOf = (time) => new Date(time).toISOString().slice(0, 10);

// year is next year, whose summer is always months away.
export const year = new Date(now).getUTCFullYear() + 1;

export const inDays = (days) => dateOf(now + days * 24 * hour);

// today describes a time zone in which the run starts between 13:00 and 14:00. Its offset is written as the API writes it.
const hours = 13 - new Date(now).getUTCHours();
export const today = {
  hours,
  date: dateOf(now + hours * hour),
  timeZone: `Etc/GMT${hours > 0 ? '-' : '+'}${Math.abs(hours)}`,
  offset: hours === 0 ? 'Z' : `${hours < 0 ? '-' : '+'}${String(Math.abs(hours)).padStart(2, '0')}:00`,
};
