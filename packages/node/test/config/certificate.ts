import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** Writes a private CA and a certificate from it for 127.0.0.1 into the directory. Returns the file paths. */
export function issueCertificate(directory: string, days = 2) {
  const at = (name: string) => join(directory, `${name}.pem`);
  const paths = { ca: at("ca"), caKey: at("ca-key"), cert: at("cert"), key: at("key") };
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days ${days}`.split(" ");
  const issue = (...args: readonly string[]) =>
    execFileSync("openssl", [...request, ...args], { stdio: "pipe" });
  issue("-subj", "/CN=Test CA", "-out", paths.ca, "-keyout", paths.caKey);
  issue(
    ...["-subj", "/CN=Test node", "-out", paths.cert, "-keyout", paths.key],
    ...["-CA", paths.ca, "-CAkey", paths.caKey, "-addext", "subjectAltName=IP:127.0.0.1"],
  );
  return paths;
}
