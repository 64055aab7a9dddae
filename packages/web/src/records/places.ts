import { countryName } from "./countries.ts";

/** Turns `DE` into "Germany", and `DE-BY` into "Germany (BY)". A machine's region can be any other text too. */
export function regionName(region: string): string {
  const [, country, subdivision] = /^([A-Z]{2})-(\w+)$/.exec(region) ?? [];
  return country === undefined ? countryName(region) : `${countryName(country)} (${subdivision})`;
}
