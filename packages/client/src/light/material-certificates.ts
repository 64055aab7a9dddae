/** U-21: a product shows a material's certificate only with the quantity that it covers. */
import { bytesToKey, type Id, must } from "@touchmark/core";
import {
  certifiedContents,
  type Keyspace,
  type OutputKey,
  type PublicLot,
  publicLots,
} from "@touchmark/state";

type Read = <K, V>(space: Keyspace<K, V>, key: K) => Promise<V | undefined>;

export interface CertificateClaim {
  readonly id: Id<"cert">;
  /** For a material's certificate, a description such as "5 mg of PA12 per piece". */
  readonly covers?: string | undefined;
}

/**
 * The certificates of the consumed lots, each with the amount of material that it covers. Empty unless the
 * maker chose a detailed passport. `materials` saves a proof if none of them is certified.
 */
export async function materialCertificates(
  read: Read,
  output: OutputKey | undefined,
  materials: readonly { readonly record: PublicLot }[],
): Promise<readonly CertificateClaim[]> {
  if (output === undefined || materials.every((it) => it.record.certificates.length === 0)) return [];

  const { per, inputs = [] } = (await read(certifiedContents, output)) ?? {};
  const portions = await Promise.all(
    inputs.map(async ({ lot, ratio, certificates }) => {
      const record = must(await read(publicLots, lot), "a consumed lot");
      return certificates.map((id) => ({ id, text: `${ratio} ${record.unit} of ${record.class}` }));
    }),
  );

  return [...Map.groupBy(portions.flat(), (it) => bytesToKey(it.id)).values()].map((all) => ({
    id: must(all[0], "a portion").id,
    covers: `${all.map((it) => it.text).join(" and ")} per ${per === "pcs" ? "piece" : per}`,
  }));
}
