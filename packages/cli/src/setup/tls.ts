import { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { tlsProblem } from "@touchmark/client/native";
import { checkHost } from "../session/node-address.ts";
import { usageError } from "../terminal/errors.ts";
import { readText } from "../terminal/files.ts";
import type { Flag } from "../terminal/flags.ts";
import type { Io } from "../terminal/io.ts";

export const TLS_FLAGS: readonly Flag[] = [
  ["--tls-cert <file>", "Serve the API to other hosts over HTTPS, with this PEM certificate chain"],
  ["--tls-key <file>", "The certificate's unencrypted private key"],
  ["--tls-name <host>", "The name by which clients reach the API (default: the host in your request)"],
];

export interface TlsFlags {
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsName?: string;
}

export interface ApiTls {
  readonly cert: string;
  readonly key: string;
  readonly name: string;
}

/** Reads the certificate and its key, and checks that they match the API's name. Undefined without TLS flags. */
export async function readTls(io: Io, flags: TlsFlags, host: string): Promise<ApiTls | undefined> {
  const { tlsCert, tlsKey, tlsName: name = host } = flags;
  if ((tlsCert ?? tlsKey ?? flags.tlsName) === undefined) return undefined;
  if (tlsCert === undefined || tlsKey === undefined) {
    throw usageError("TLS needs a certificate and its key", "Pass both --tls-cert and --tls-key.");
  }
  checkHost(name, "--tls-name");

  const cert = await readText(io, tlsCert);
  const key = await readText(io, tlsKey);
  const problem = tlsProblem({ cert, key });
  if (problem !== undefined) {
    const advice = "Pass a PEM certificate chain, and the unencrypted key of its first certificate.";
    throw usageError(`${tlsCert} and ${tlsKey} are not a certificate and its key: ${problem}`, advice);
  }

  const certificate = new X509Certificate(cert);
  if ((isIP(name) === 0 ? certificate.checkHost(name) : certificate.checkIP(name)) === undefined) {
    throw usageError(
      `${tlsCert} is for ${certificate.subjectAltName ?? certificate.subject}, not for ${name}`,
      "Pass one of the certificate's names with --tls-name.",
    );
  }
  return { cert, key, name };
}
