/** The keys of an `opc-ua` input in the configuration file. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { ConfigSection } from "@touchmark/client";
import { Duration, HOUR, MILLISECOND } from "@touchmark/core";
import { readSecret, readSettingFile } from "../setting-files.ts";
import type { Identity } from "./identity.ts";
import { parseNodeAddress, type Variable } from "./variables.ts";

const SECURITY_MODES = ["sign-and-encrypt", "sign", "none"] as const;
const SECURITY_POLICIES = ["Basic256Sha256", "Aes128_Sha256_RsaOaep", "Aes256_Sha256_RsaPss"] as const;
const VARIABLES_MAX = 500;
const DEFAULT_SAMPLING_INTERVAL = Duration.of(100n * MILLISECOND);
const JOB_ORDER_LIST = "job-order-list";

interface Security {
  readonly mode: Exclude<(typeof SECURITY_MODES)[number], "none">;
  readonly policy: (typeof SECURITY_POLICIES)[number];
  readonly serverCertificate: X509Certificate;
}

export interface Settings {
  readonly url: string;
  /** Undefined for `security: none`. */
  readonly security: Security | undefined;
  /** Undefined if the gateway creates its own certificate. */
  readonly identity: Identity | undefined;
  readonly user: { readonly userName: string; readonly password: string } | undefined;
  readonly variables: readonly Variable[];
  readonly samplingIntervalMs: number;
}

function parseFile<T>(section: ConfigSection, key: string, parse: (bytes: Buffer) => T, advice: string): T {
  const bytes = readSettingFile(section, key) ?? section.missing(key, advice);
  try {
    return parse(bytes);
  } catch {
    return section.fail(key, "the file has the wrong format", advice);
  }
}

/** A connection is signed and encrypted for a pinned certificate, unless the configuration says otherwise. */
function readSecurity(section: ConfigSection): Security | undefined {
  const mode = section.choice("security", SECURITY_MODES) ?? "sign-and-encrypt";
  if (mode === "none") return undefined;
  const policy = section.choice("security-policy", SECURITY_POLICIES) ?? "Basic256Sha256";
  const advice = "Export the server's application certificate as a PEM or DER file, and name that file here.";
  const parse = (bytes: Buffer) => new X509Certificate(bytes);
  return { mode, policy, serverCertificate: parseFile(section, "server-certificate", parse, advice) };
}

function readIdentity(section: ConfigSection): Identity | undefined {
  if (!section.has("certificate") && !section.has("private-key-file")) return undefined;
  const advice = "Set certificate and private-key-file to PEM files, or remove both to have them created.";
  const certificate = parseFile(section, "certificate", (it) => new X509Certificate(it), advice);
  const privateKey = parseFile(section, "private-key-file", (it) => createPrivateKey(it), advice);
  if (!certificate.checkPrivateKey(privateKey)) {
    section.fail("private-key-file", "this key does not belong to the certificate", advice);
  }
  return { certificate, privateKey };
}

function readUser(section: ConfigSection, security: Security | undefined): Settings["user"] {
  if (!section.has("username") && !section.has("password-file")) return undefined;
  if (security?.mode !== "sign-and-encrypt") {
    section.fail(
      "username",
      "a password is sent only over an encrypted connection",
      "Remove the key `security`, or connect without a user name.",
    );
  }
  return {
    userName: section.text("username") ?? section.missing("username"),
    password: readSecret(section, "password-file") ?? section.missing("password-file"),
  };
}

function readVariables(section: ConfigSection): readonly Variable[] {
  const read = (from: ConfigSection, name: string, isJobOrderList: boolean): Variable => ({
    name,
    isJobOrderList,
    address:
      from.parsed(name, "a node id such as ns=2;s=State or nsu=urn:mill;i=6001", parseNodeAddress) ??
      from.missing(name),
  });
  const nodes = section.section("nodes");
  const variables = nodes.keys().map((name) => read(nodes, name, false));
  // Last, so that a step's end follows the values that have the same timestamp.
  if (section.has(JOB_ORDER_LIST)) variables.push(read(section, JOB_ORDER_LIST, true));
  if (variables.length === 0 || variables.length > VARIABLES_MAX) {
    section.fail("nodes", `expected 1 to ${VARIABLES_MAX} lines such as "state: ns=2;s=State"`);
  }
  if (new Set(variables.map((it) => it.address.text)).size < variables.length) {
    section.fail("nodes", "a node id is listed twice");
  }
  return variables;
}

function parseUrl(text: string): string | undefined {
  const url = URL.parse(text);
  return url?.protocol === "opc.tcp:" && url.hostname !== "" && url.username === "" ? text : undefined;
}

export function readSettings(section: ConfigSection): Settings {
  const url = section.parsed("url", "a URL such as opc.tcp://mill:4840", parseUrl) ?? section.missing("url");
  const security = readSecurity(section);
  const interval = section.duration("sampling-interval", Duration.of(0n), Duration.of(HOUR));
  return {
    url,
    security,
    identity: readIdentity(section),
    user: readUser(section, security),
    variables: readVariables(section),
    samplingIntervalMs: Number((interval ?? DEFAULT_SAMPLING_INTERVAL) / MILLISECOND),
  };
}
