import { ApiError, ClientError, InputError, LightApi } from "@touchmark/client";
import {
  type Authenticity,
  batchSubjectIn,
  findBatchByGtin,
  followDigitalLink,
  LightClient,
  NodePassportSource,
  type Passport,
  type PassportSource,
  type PassportSubject,
  readPassport,
  subjectToText,
  type TrustPoint,
} from "@touchmark/client/light";
import type { DigitalLink } from "@touchmark/client/text";
import { useEffect, useState } from "preact/hooks";

/** What the page's address names. */
export type PassportTarget = PassportSubject | DigitalLink;

export type PassportRequest =
  /** The nodes are tried in order until one proves the passport. */
  | {
      readonly subject: PassportTarget;
      readonly nodes: readonly (string | LightApi)[];
      readonly asParty?: boolean;
      readonly viewer?: LightClient["viewer"];
    }
  /** `expected` is the id in the page's address, if it has one. */
  | { readonly file: File; readonly expected: PassportTarget | undefined };

export interface OpenedPassport extends Passport {
  readonly subject: PassportSubject;
  readonly source: PassportSource;
  /** Undefined for a proof file. */
  readonly api: LightApi | undefined;
}

type PassportState =
  /** `early` is the result, while the product's details are still being verified. */
  | { readonly status: "loading"; readonly early?: Authenticity }
  | { readonly status: "failed"; readonly error: unknown }
  | { readonly status: "done"; readonly passport: OpenedPassport };

const PROOF_FILE_BYTES_MAX = 64 * 2 ** 20;

export async function readProofFile(file: File): Promise<unknown> {
  const invalid = () =>
    new InputError("the file is not a passport proof", "Choose a file that a passport's page saved.");
  if (file.size > PROOF_FILE_BYTES_MAX) throw invalid();
  return await new Response(file).json().catch(() => Promise.reject(invalid()));
}

function isTarget(expected: PassportTarget, subject: PassportSubject, { product }: Passport): boolean {
  if ("gtin" in expected && batchSubjectIn(expected.token ?? "")) {
    return expected.token === subjectToText(subject);
  }
  if ("gtin" in expected) {
    return product?.gtin?.gtin === expected.gtin && product.gtin.serial === expected.serial;
  }
  const subjects = [subject, ...(product === undefined ? [] : [{ unit: product.id }])];
  return subjects.map(subjectToText).includes(subjectToText(expected));
}

/** The ledger proves which unit a Digital Link names, so a node cannot show another unit's passport. */
async function subjectOf(source: PassportSource, target: PassportTarget): Promise<PassportSubject> {
  if (!("gtin" in target)) return target;
  return (
    (await findBatchByGtin(source, target)) ?? {
      unit: await followDigitalLink(
        source.chain,
        { get: async (space, key) => (await source.read(space, key)).value },
        target,
      ),
    }
  );
}

async function openFile(trusted: TrustPoint, file: File, expected: PassportTarget | undefined) {
  const { openPassportProof } = await import("./proof-files.ts");
  const source = await openPassportProof(trusted, await readProofFile(file));
  const { subject } = source;
  const passport = await readPassport(source, subject);
  // A counterfeiter could otherwise send the proof of a sound unit along with a link to a cloned one.
  if (expected !== undefined && !isTarget(expected, subject, passport)) {
    throw new InputError(
      "the proof file is for another id than this link",
      "Ask for the proof of this item.",
    );
  }
  return { ...passport, subject, source, api: undefined };
}

async function open(
  trusted: TrustPoint,
  request: PassportRequest,
  onResult: (early: Authenticity) => void,
): Promise<OpenedPassport> {
  if ("file" in request) return await openFile(trusted, request.file, request.expected);
  const { subject: target, nodes, asParty = false, viewer } = request;
  let opened: OpenedPassport | undefined;
  for (const [at, node] of nodes.entries()) {
    const api = typeof node === "string" ? new LightApi({ url: node }) : node;
    const source = new NodePassportSource(api, new LightClient(api, trusted, { viewer }));
    const subject = await subjectOf(source, target).catch((error: unknown) => {
      const isNodeFailure = error instanceof ClientError || error instanceof ApiError;
      if (!isNodeFailure || at === nodes.length - 1) throw error;
    });
    if (subject === undefined) continue;
    opened = { ...(await readPassport(source, subject, { onResult, asParty })), subject, source, api };
    // A second node could serve older state, so it must not overrule a proven warning.
    if (opened.failure === undefined || opened.authenticity.result !== "unverified") break;
  }
  if (opened !== undefined) return opened;
  throw new InputError(
    "this page does not know a node",
    "Enter a node's address below, or open a proof file.",
  );
}

export function usePassport(trusted: TrustPoint, request: PassportRequest): PassportState {
  const [latest, setLatest] = useState<{
    readonly request: PassportRequest;
    readonly state: PassportState;
  }>();
  useEffect(() => {
    let isCurrent = true;
    const show = (state: PassportState): void => {
      if (isCurrent) setLatest({ request, state });
    };
    open(trusted, request, (early) => show({ status: "loading", early })).then(
      (passport) => show({ status: "done", passport }),
      (error: unknown) => show({ status: "failed", error }),
    );
    return () => {
      isCurrent = false;
    };
  }, [trusted, request]);
  return latest?.request === request ? latest.state : { status: "loading" };
}
