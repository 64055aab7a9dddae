import { RemoteSigner } from "@touchmark/node/signer/remote-signer";
import { signerEndpointOf } from "@touchmark/node/signer/signer-endpoint";
import { critical, fix, ok, skipped } from "./finding.ts";
import { NEEDS_NODE, withSettings } from "./subject.ts";

export const checkSigner = withSettings(async (settings, { node, isStopped, shell, paths }) => {
  const isLocalService = shell.isService && settings["signer.socket"] !== "";
  const start = isLocalService ? [shell.asRoot("systemctl start touchmark-signer")] : [];

  const failure = node?.report.signerFailure;
  if (failure?.code === "SIGNER_REFUSED") {
    const advice = "Stop this node until you know that no other node uses its key. See the signer's log.";
    return [critical(failure.code, failure.problem, fix(advice, shell.admin("stop")))];
  }
  if (failure !== undefined) return [critical(failure.code, failure.problem, fix(failure.advice, ...start))];

  const endpoint = await signerEndpointOf(paths.home, settings);
  if (endpoint === undefined) return [skipped("The node has no remote signer.")];
  if (node !== undefined) return [ok(`The node is connected to the signer at ${endpoint.at}.`)];

  // A signer serves one connection at a time, so only the node may connect while it runs.
  if (!isStopped) return [NEEDS_NODE];
  const signer = await RemoteSigner.connect(endpoint);
  if (typeof signer === "string") {
    const message = `The signer at ${endpoint.at} is unavailable: ${signer}.`;
    return [critical("SIGNER_UNAVAILABLE", message, fix("Start the signer, and read its log.", ...start))];
  }
  await signer.close();
  return [ok(`The signer at ${endpoint.at} responds.`)];
});
