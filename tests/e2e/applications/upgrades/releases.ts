/** The releases of Wagtail through which a site is upgraded, each with a release of Django that it supports. */
export const WAGTAIL_RELEASES: readonly (readonly [wagtail: string, django: string])[] = [
  ["2.15.6", "3.2.25"],
  ["3.0.3", "4.0.10"],
  ["4.2.4", "4.1.13"],
  ["5.2.8", "4.2.16"],
  ["6.3.4", "5.1.9"],
  ["7.0.1", "5.2.4"],
];
