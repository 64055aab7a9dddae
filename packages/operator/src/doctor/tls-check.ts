import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { resolve } from "node:path";
import { validityOf } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import { splitList } from "@touchmark/node/config/config";
import type { Settings } from "@touchmark/node/config/settings";
import { critical, type Finding, type Fix, fix, orOk, roughly, skipped, warning } from "./finding.ts";
import { type Subject, withSettings } from "./subject.ts";

const DAY_MS = 86_400_000;

type Validity = ReturnType<typeof validityOf>;

/** The names by which clients reach the API. Empty if they are unknown, or if they belong to a proxy. */
function namesOf(settings: Settings): readonly string[] {
  if (settings["api.trusted-proxies"] !== "") return [];
  const hosts = splitList(settings["api.hosts"]);
  return hosts.length > 0 ? hosts : [settings["api.host"]].filter((it) => it !== "0.0.0.0" && it !== "::");
}

function renewal(settings: Settings, { shell, paths }: Subject, leaf: X509Certificate): Fix {
  const cert = resolve(paths.home, settings["api.tls-cert"]);
  const key = resolve(paths.home, settings["api.tls-key"]);
  const names = namesOf(settings).map((it) => `${isIP(it) === 0 ? "DNS" : "IP"}:${it}`);
  const wanted = names.join(",") || (leaf.subjectAltName ?? "DNS:localhost").replaceAll("IP Address:", "IP:");

  const request = `openssl req -new -key ${shellQuote(`${key}`)} -subj /CN=touchmark -addext ${shellQuote(`subjectAltName=${wanted}`)}`;
  const advice = `Send this request to your certificate authority, save the new certificate as ${cert}, and reload the node.`;
  return fix(advice, shell.withAccess(request));
}

function validityProblems(
  { from: start, to }: Validity,
  { now, limits }: Subject,
  renew: Fix,
): readonly Finding[] {
  const leftMs = to - now;
  if (start > now) {
    return [
      critical("TLS_NOT_YET_VALID", `The TLS certificate becomes valid in ${roughly(start - now)}.`, renew),
    ];
  }
  if (leftMs <= 0) {
    return [critical("TLS_EXPIRED", `The TLS certificate expired ${roughly(leftMs)} ago.`, renew)];
  }
  if (leftMs >= limits["doctor.certificate-days"] * DAY_MS) return [];
  return [warning("TLS_EXPIRING", `The TLS certificate expires in ${roughly(leftMs)}.`, renew)];
}

export const checkTls = withSettings((settings, subject) => {
  const { paths, shell, node, now } = subject;
  if (settings["api.tls-cert"] === "") return [skipped("The API does not use TLS.")];

  const certPath = resolve(paths.home, settings["api.tls-cert"]);
  const keyPath = resolve(paths.home, settings["api.tls-key"]);
  let pem: string;
  let leaf: X509Certificate;
  let validity: Validity;
  let key: KeyObject;
  try {
    pem = readFileSync(certPath, "utf8");
    leaf = new X509Certificate(pem);
    validity = validityOf(pem);
    key = createPrivateKey(readFileSync(keyPath));
  } catch (error) {
    const message = `The node cannot start. It cannot load ${certPath} and ${keyPath}: ${error}.`;
    const advice = "Set api.tls-cert to a PEM certificate chain, and api.tls-key to its unencrypted key.";
    return [critical("TLS_INVALID", message, fix(advice, shell.edit(paths.config)))];
  }

  const renew = renewal(settings, subject, leaf);
  const findings = [...validityProblems(validity, subject, renew)];
  if (!leaf.checkPrivateKey(key)) {
    const message = `The node cannot start. ${keyPath} is not the key of the TLS certificate.`;
    findings.push(critical("TLS_KEY_MISMATCH", message, renew));
  }

  const names = namesOf(settings);
  const isCovered = (name: string) => (isIP(name) === 0 ? leaf.checkHost(name) : leaf.checkIP(name));
  // api.hosts also has the names of the metrics port, which needs no certificate.
  if (names.length > 0 && !names.some(isCovered)) {
    const message = `The TLS certificate is for ${leaf.subjectAltName ?? leaf.subject}, but clients connect to ${names.join(", ")}.`;
    findings.push(critical("TLS_NAME_MISMATCH", message, renew));
  }

  if (findings.length === 0 && node !== undefined && node.report.certificate !== pem) {
    const message = `${certPath} has changed, but the node still serves the old certificate.`;
    findings.push(warning("TLS_NOT_LOADED", message, shell.andReload("")));
  }

  return orOk(findings, `The TLS certificate expires in ${roughly(validity.to - now)}.`);
});
