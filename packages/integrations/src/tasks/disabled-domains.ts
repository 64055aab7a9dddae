import { disabledDomains } from "@touchmark/state";
import { disabledDomainError, readDisabledDomains, type TaskClient } from "@touchmark/tasks/internal";

/** Follows the votes that add domains. An enabled domain stays enabled, so only the others need a request. */
export class DisabledDomains {
  private readonly client: TaskClient;
  private known: readonly string[] | undefined;
  /** Anyone can request the OpenAPI document, so concurrent callers share one read. */
  private reading: Promise<void> | undefined;

  constructor(client: TaskClient) {
    this.client = client;
  }

  async read(): Promise<readonly string[]> {
    if (this.known?.length !== 0) this.reading ??= this.refresh();
    await this.reading;
    return this.known ?? [];
  }

  async requireEnabled(domain: string): Promise<void> {
    const mayBeDisabled = (this.known ?? disabledDomains([])).includes(domain);
    if (mayBeDisabled && (await this.read()).includes(domain)) throw disabledDomainError(domain);
  }

  private async refresh(): Promise<void> {
    // The server accepts requests while its node is down. The ledger checks the domain again.
    this.known = await readDisabledDomains(this.client.light).catch(() => this.known);
    this.reading = undefined;
  }
}
