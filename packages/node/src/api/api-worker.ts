import { parentPort, workerData } from "node:worker_threads";
import { finalityCertificate } from "@touchmark/consensus";
import { assertNever, decode, isRejection, must } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { ChainReader } from "../execution/chain-reader.ts";
import { NodeError } from "../runtime/errors.ts";
import { AdminServer } from "./admin-server.ts";
import type { ApiThreadData, FromApi, ToApi } from "./link-protocol.ts";
import { MessageLink } from "./message-link.ts";
import { OperatorServer } from "./operator-server.ts";
import { ApiServer } from "./server.ts";

const port = must(parentPort ?? undefined, "the port of a worker");

function post(message: FromApi, moved: ArrayBuffer[] = []): void {
  port.postMessage(message, moved);
}

function causeOf(error: unknown): string {
  return error instanceof Error ? `${error.stack}` : String(error);
}

async function start({
  path,
  finalHeight,
  api,
  metrics,
  limits,
  admin,
  ...rations
}: ApiThreadData): Promise<void> {
  const chain = await ChainReader.open(path);
  const link = new MessageLink({ post, timeoutMs: limits.linkMs });
  const onFailure = (error: unknown) => post({ kind: "mistake", message: causeOf(error) });
  const server = await ApiServer.start({
    listen: api,
    chain,
    link,
    finalHeight,
    hasher: nativeHasher,
    limits,
    ...rations,
    onFailure,
  });
  const operator = await OperatorServer.start({ listen: metrics, link, metrics: server.metrics, limits });

  const adminServer =
    admin === undefined
      ? undefined
      : await AdminServer.start({ ...admin, limits, perform: (action) => link.perform(action) });

  const close = async (): Promise<void> => {
    await adminServer?.close();
    await operator.close();
    await server.close();
    await chain.close();
    post({ kind: "closed" });
  };

  port.on("message", (message: ToApi) => {
    switch (message.kind) {
      case "answer":
        link.answered(message.id, message.answer);
        break;
      case "failed":
        link.failed(message.id);
        break;
      case "final": {
        const finality = decode(finalityCertificate, message.finality);
        server.progress.final(
          message.height,
          must(isRejection(finality) ? undefined : finality, "what the loop has encoded"),
        );
        break;
      }
      case "halted":
        server.progress.halted = message.diagnosis;
        break;
      case "close":
        void close();
        break;
      default:
        assertNever(message);
    }
  });
  const adminPort = adminServer?.port ?? 0;
  post({ kind: "ready", apiPort: server.port, metricsPort: operator.port, adminPort });
}

// api-thread.ts is the only one that starts it.
const given: ApiThreadData = workerData;
start(given).catch((error: unknown) => {
  const cause = causeOf(error);
  if (error instanceof NodeError) {
    const { code, at, what } = error;
    post({ kind: "failure", code, at, what, cause });
  } else post({ kind: "failure", code: "API_FAILED", at: "api", what: undefined, cause });
});
