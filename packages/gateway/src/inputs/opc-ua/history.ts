/** Reads raw values with the HistoryRead service (OPC 10000-11). */
import { MILLISECOND, type Nanos } from "@touchmark/core";
import {
  type ClientSession,
  HistoryData,
  HistoryReadRequest,
  type HistoryReadResult,
  type NodeId,
  ReadRawModifiedDetails,
  TimestampsToReturn,
} from "node-opcua-client";
import { type History, NoHistoryError } from "./catch-up.ts";
import { isGood, sampleOf } from "./sample.ts";

const PAGE_VALUES = 1_000;
/** With these results, a later attempt can still read the values. */
const TEMPORARY_FAILURE =
  /^Bad(?:NoContinuationPoints|Timeout|TooManyOperations|OutOfMemory|ResourceUnavailable|ServerTooBusy|Shutdown)/;
const UNSUPPORTED_SERVICE =
  /Bad(?:ServiceUnsupported|NotImplemented|NotSupported|UserAccessDenied|History\w+)/;

function dateOf(time: Nanos, offsetMs: number): Date {
  return new Date(Number(time / MILLISECOND) + offsetMs);
}

async function request(
  session: ClientSession,
  nodeId: NodeId,
  details: ReadRawModifiedDetails,
  release?: Buffer,
): Promise<HistoryReadResult | undefined> {
  try {
    const response = await session.historyRead(
      new HistoryReadRequest({
        historyReadDetails: details,
        nodesToRead: [release === undefined ? { nodeId } : { nodeId, continuationPoint: release }],
        releaseContinuationPoints: release !== undefined,
        timestampsToReturn: TimestampsToReturn.Source,
      }),
    );
    return response.results?.[0];
  } catch (error) {
    const [status] = UNSUPPORTED_SERVICE.exec(String(error)) ?? [];
    throw status === undefined ? error : new NoHistoryError(status);
  }
}

async function readPage(
  session: ClientSession,
  nodeId: NodeId,
  range: { readonly startTime?: Date; readonly endTime: Date; readonly numValuesPerNode: number },
): ReturnType<History["read"]> {
  const details = new ReadRawModifiedDetails({ ...range, isReadModified: false, returnBounds: false });
  const result = await request(session, nodeId, details);
  if (result === undefined) throw new NoHistoryError("the response has no result");

  const { statusCode, historyData, continuationPoint } = result;
  if (TEMPORARY_FAILURE.test(statusCode.name)) throw new Error(`HistoryRead failed: ${statusCode.name}`);
  if (!isGood(statusCode)) throw new NoHistoryError(statusCode.name);

  // A server allows few continuation points, but all variables are read side by side. Pages restart by time instead.
  const hasMore = continuationPoint?.length > 0;
  if (hasMore) await request(session, nodeId, details, continuationPoint);

  const values = historyData instanceof HistoryData ? historyData.dataValues : null;
  return { samples: (values ?? []).map(sampleOf), hasMore };
}

/** A `Date` has whole milliseconds, and the standard excludes one bound, so each period is a little wider. */
export function historyOf(session: ClientSession, nodeId: NodeId): History {
  return {
    async reachesBack(time) {
      // Without a start time, the server reads backwards from the end time.
      const page = await readPage(session, nodeId, { endTime: dateOf(time, 1), numValuesPerNode: 1 });
      return page.samples.length > 0;
    },
    read: (from, to) =>
      readPage(session, nodeId, {
        startTime: dateOf(from, 0),
        endTime: dateOf(to, 1),
        numValuesPerNode: PAGE_VALUES,
      }),
  };
}
