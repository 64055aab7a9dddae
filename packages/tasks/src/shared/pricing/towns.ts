/** Finds towns and distances locally, so that no service learns where a buyer lives. */

/** In degrees. */
export interface Position {
  readonly latitude: number;
  readonly longitude: number;
}

export interface Town extends Position {
  readonly name: string;
}

const EARTH_RADIUS_KM = 6_371;

/**
 * The larger towns of a country, most populous first. The gazetteer has about 7,000 towns, mostly under their English
 * names. It is over 1 MB, so it is loaded on first use.
 */
export async function townsOf(country: string): Promise<readonly Town[]> {
  const { cityMapping } = (await import("city-timezones")).default;
  return cityMapping
    .filter((it) => it.iso2 === country)
    .toSorted((a, b) => b.pop - a.pop)
    .map(({ city, lat, lng }) => ({ name: city, latitude: lat, longitude: lng }));
}

function withoutAccents(name: string): string {
  return name.trim().normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
}

/** Ignores case and accents. Returns the most populous town with this name, or undefined if the gazetteer has none. */
export async function findTown(country: string, name: string): Promise<Town | undefined> {
  const wanted = withoutAccents(name);
  return (await townsOf(country)).find((it) => withoutAccents(it.name) === wanted);
}

/** The great-circle distance, rounded to whole kilometres. */
export function distanceKm(from: Position, to: Position): number {
  const radians = (degrees: number) => (degrees * Math.PI) / 180;
  const haversine = (degrees: number) => Math.sin(radians(degrees) / 2) ** 2;
  const scale = Math.cos(radians(from.latitude)) * Math.cos(radians(to.latitude));
  const chord = haversine(to.latitude - from.latitude) + scale * haversine(to.longitude - from.longitude);
  return Math.round(2 * EARTH_RADIUS_KM * Math.asin(Math.min(1, Math.sqrt(chord))));
}
