import type { DeliveryAddress } from "../../shared/messages/order-details.ts";

export const REGION_NAMES = new Intl.DisplayNames("en-GB", { type: "region", fallback: "none" });

/** As on an envelope. */
export function addressLines({
  name,
  street,
  postcode,
  town,
  country,
  phone,
}: DeliveryAddress): readonly string[] {
  const lines = [
    name,
    ...street.split("\n"),
    `${postcode} ${town}`,
    REGION_NAMES.of(country) ?? country,
    phone ?? "",
  ];
  return lines.map((it) => it.trim()).filter(Boolean);
}
