/** Times in the reader's time zone, and ages by the reader's clock. */

const clock = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const day = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
const dayAndYear = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", year: "numeric" });

/**
 * The time of day; with the day, unless that is today, and with the year, unless that is this year.
 * @param {string} iso
 */
export function localTime(iso) {
  const date = new Date(iso);
  const now = new Date();
  const today = date.toDateString() === now.toDateString();
  const calendar = date.getFullYear() === now.getFullYear() ? day : dayAndYear;
  return (today ? "" : calendar.format(date) + ", ") + clock.format(date);
}

/** The name of the time zone in which times are shown. */
export function timeZone() {
  return clock.resolvedOptions().timeZone;
}

/**
 * How long ago that was, roughly.
 * @param {string} iso
 */
export function ago(iso) {
  const seconds = Math.max(0, (Date.now() - Date.parse(iso)) / 1000);
  /** @type {[number, string][]} */
  const units = [
    [86400, "d"],
    [3600, "h"],
    [60, "min"],
    [1, "s"],
  ];
  const [size, unit] = units.find(([size]) => seconds >= size * 2) ?? [1, "s"];
  return Math.floor(seconds / size) + " " + unit + " ago";
}
