/** The series workload. Each request is one whole task of a batch: making it, despatching it or receiving it. */
import { InputError, TransactionError } from "@touchmark/client";
import type { TrustPoint } from "@touchmark/client/light";
import { nativeSigner } from "@touchmark/client/native";
import {
  type Companies,
  completeDelivery,
  connectCompanies,
  DELIVERY_ACTIONS,
  type DeliverySteps,
  deliverySteps,
  type ProductionLine,
} from "@touchmark/devnet/series";
import { closePurchase } from "@touchmark/tasks/purchasing";
import { homeTrustStore } from "../session/trust-store.ts";
import { type Request, type RequestResult, resultOfError } from "./load-run.ts";
import {
  afterCleanUpTime,
  apisOf,
  CLEAN_UP_MS,
  itemAt,
  type Nodes,
  type Party,
  type Workload,
} from "./workload.ts";

interface SeriesAccess {
  readonly nodes: Nodes;
  readonly parties: Readonly<Record<keyof Companies, Party>>;
  /** Holds only data, because it is sent to other processes. They open the trust store in `home`. */
  readonly trusted: TrustPoint;
  readonly home: string;
}

export interface SeriesPlan extends SeriesAccess {
  readonly kind: "series";
  readonly line: ProductionLine;
}

export function companiesOf({ nodes, parties, trusted, home }: SeriesAccess, signal: AbortSignal): Companies {
  return connectCompanies((company) => ({
    apis: apisOf(nodes, parties[company]),
    key: nativeSigner(parties[company].key),
    trusted: { ...trusted, store: homeTrustStore(home, nodes.chainId) },
    timeoutMs: nodes.timeoutMs,
    signal,
  }));
}

function codeOf(error: unknown): RequestResult {
  return error instanceof TransactionError || error instanceof InputError
    ? error.code
    : resultOfError(error).code;
}

/** Closes the buyer's purchase order. Returns how many records remain open. */
export async function closeLine(plan: SeriesPlan): Promise<number> {
  const { buyer } = companiesOf(plan, AbortSignal.timeout(CLEAN_UP_MS));
  const code = await closePurchase(buyer, { purchase: plan.line.pins.purchase }).then(() => "ok", codeOf);
  return code === "ok" ? 0 : 1;
}

interface OpenBatch {
  readonly steps: DeliverySteps;
  readonly stepsDone: number;
}

export class Series implements Workload {
  private readonly companies: Companies;
  private readonly line: ProductionLine;
  private readonly ready: OpenBatch[] = [];
  private abandoned = 0;

  constructor(plan: SeriesPlan, stopped: AbortSignal) {
    this.companies = companiesOf(plan, afterCleanUpTime(stopped));
    this.line = plan.line;
  }

  async preflight(): Promise<void> {
    await completeDelivery(this.newBatch().steps);
  }

  request(): Request {
    const batch = this.ready.shift() ?? this.newBatch();
    return { action: itemAt(DELIVERY_ACTIONS, batch.stepsDone), isRead: false, result: this.advance(batch) };
  }

  async finish(): Promise<number> {
    while (this.ready.length > 0) await Promise.all(this.ready.splice(0).map((it) => this.advance(it)));
    return this.abandoned;
  }

  private newBatch(): OpenBatch {
    return { steps: deliverySteps(this.companies, this.line), stepsDone: 0 };
  }

  /** A task has its own retries, so a failure abandons the batch. */
  private async advance({ steps, stepsDone }: OpenBatch): Promise<RequestResult> {
    try {
      const { done } = await steps.next();
      if (!done) this.ready.push({ steps, stepsDone: stepsDone + 1 });
      return "ok";
    } catch (error) {
      if (stepsDone > 0) this.abandoned++;
      return codeOf(error);
    }
  }
}
