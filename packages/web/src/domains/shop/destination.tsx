/** Where the visitor wants orders delivered. It is guessed and kept in this browser, and no request carries it. */
import { signal } from "@preact/signals";
import { findTown, townsOf } from "@touchmark/tasks/internal/overview";
import type { Town } from "@touchmark/tasks/internal/shop";
import { useMemo } from "preact/hooks";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { countryOptions } from "../../records/countries.ts";
import { Select, TextField } from "../../ui/forms/fields.tsx";

const COUNTRY = "touchmark.delivery-country";
const TOWN = "touchmark.delivery-town";
/** For a browser whose language names no country. */
const FALLBACK_COUNTRY = "US";

function timeZonesOf(country: string): readonly unknown[] {
  const locale = new Intl.Locale(`und-${country}`);
  // Some supported browsers lack this method.
  const getTimeZones: unknown = Reflect.get(locale, "getTimeZones");
  return (typeof getTimeZones === "function" && getTimeZones.call(locale)) || [];
}

/** The time zone is the better hint, because many browsers are set to American English. */
function initialCountry(): string {
  const countries = countryOptions().map((it) => it.value);
  const isCountry = (code: string | null | undefined) => countries.some((it) => it === code);
  const saved = localStorage.getItem(COUNTRY);
  if (saved !== null && isCountry(saved)) return saved;
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const { locale } = Intl.NumberFormat(navigator.language).resolvedOptions();
  const ofLanguage = [new Intl.Locale(locale).maximize().region].find(isCountry);
  return countries.find((it) => timeZonesOf(it).includes(timeZone)) ?? ofLanguage ?? FALLBACK_COUNTRY;
}

export const destination = signal({ country: initialCountry(), town: localStorage.getItem(TOWN) ?? "" });

export function setDestination(country: string, town = ""): void {
  localStorage.setItem(COUNTRY, country);
  localStorage.setItem(TOWN, town);
  destination.value = { country, town };
}

export function CountryField() {
  return (
    <Select
      label="Deliver to"
      options={useMemo(countryOptions, [])}
      value={destination.value.country}
      onChange={(it) => setDestination(it)}
    />
  );
}

/** The town that distances are measured from: the visitor's or, until it names one, the country's largest. */
export function useOrigin(): Town | undefined {
  const { country, town } = destination.value;
  const find = async () => (town.trim() === "" ? (await townsOf(country))[0] : await findTown(country, town));
  return valueOfLoad(useLoad(find, [country, town]));
}

export function TownField() {
  const { country, town } = destination.value;
  const towns = valueOfLoad(useLoad(() => townsOf(country), [country]));
  const isKnown = valueOfLoad(
    useLoad(async () => (await findTown(country, town)) !== undefined, [country, town]),
  );
  return (
    <TextField
      label="Distance from"
      value={town}
      onChange={(it) => setDestination(country, it)}
      example={towns?.[0]?.name ?? "Your town"}
      suggestions={(towns ?? []).map((it) => ({ value: it.name }))}
      hint={town.trim() !== "" && isKnown === false && "Choose the nearest town from the list."}
    />
  );
}
