/** Chooses between a unit's passport and a disclosure, by the id in the address or by the proof file. */
import { LightApi } from "@touchmark/client";
import { isDisclosureProof, LightClient, parseDisclosureId, refreshTrust } from "@touchmark/client/light";
import { useMemo } from "preact/hooks";
import { network, nodeUrl } from "../network/network.ts";
import type { DisclosurePage } from "./disclosure-page.tsx";
import { IdLookup } from "./lookup.tsx";
import { PassportPage } from "./passport-page.tsx";
import { Checking, UnreadableResult } from "./result.tsx";
import type { Site } from "./site.ts";
import { type PassportTarget, readProofFile } from "./use-passport.ts";
import { useResolved } from "./use-resolved.ts";

interface RouterProps {
  readonly site: Site;
  readonly id: string;
  /** Undefined unless `id` is that of a unit or a seal, or a Digital Link. */
  readonly subject: PassportTarget | undefined;
  readonly nodes: readonly string[];
  readonly file: File | undefined;
  readonly onOpen: (id: string) => void;
  /** The static passport imports this page directly. An inlined `import()` would keep unused code in its bundle. */
  readonly loadDisclosurePage: () => Promise<typeof DisclosurePage>;
}

/** N-157: a node's page starts from the genesis, whose validators could forge a file after they have retired. */
async function updateValidators({ kind, trusted }: Site): Promise<void> {
  if (kind === "node") await new LightClient(new LightApi({ url: nodeUrl() }), trusted).readHead();
  else await refreshTrust(trusted);
}

/** N-163: a node that supplies this page's code is trusted already, so it can be the only witness of a file. */
function withFileWitnesses(site: Site): Site {
  if (site.kind === "static") return site;

  const { hosted } = network();
  const witnesses = hosted === undefined ? { urls: [nodeUrl()], quorum: 1 } : hosted.witnesses;
  return { ...site, trusted: { ...site.trusted, witnesses } };
}

/** The code for disclosures loads only when there is one. Resolves to undefined for any other passport. */
async function loadDisclosure({ id, file, loadDisclosurePage }: RouterProps) {
  const proof = file && { json: await readProofFile(file) };
  if (parseDisclosureId(id) === undefined && !isDisclosureProof(proof?.json)) return undefined;
  return { proof, Page: await loadDisclosurePage() };
}

export function PassportRouter(props: RouterProps) {
  const { id, subject, nodes, file, onOpen } = props;
  const site = useMemo(
    () => (file === undefined ? props.site : withFileWitnesses(props.site)),
    [props.site, file],
  );

  const disclosure = useResolved(async () => {
    if (file !== undefined) await updateValidators(props.site);
    return await loadDisclosure(props);
  }, [id, file]);
  const request = useMemo(
    () => (file === undefined ? subject && { subject, nodes } : { file, expected: subject }),
    [subject, nodes, file],
  );

  if (file !== undefined || parseDisclosureId(id) !== undefined) {
    if (disclosure === undefined) return <Checking />;
    if (disclosure.status === "failed") return <UnreadableResult error={disclosure.error} />;
    const { value } = disclosure;
    if (value !== undefined) return <value.Page site={site} id={id} nodes={nodes} proof={value.proof} />;
  }

  return request === undefined ? (
    <IdLookup given={id} onOpen={onOpen} />
  ) : (
    <PassportPage site={site} request={request} />
  );
}
