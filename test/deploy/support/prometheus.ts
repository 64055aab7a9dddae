/** A real Prometheus with the shipped configuration and alert rules. */
import { join } from "node:path";
import { rootFileSystem } from "./downloads.ts";
import type { Shell } from "./shell.ts";
import { RELEASE } from "./site.ts";

const API = "http://127.0.0.1:9090/api/v1";
const SHIPPED_TARGETS = /static_configs:\n +- targets: \["127.0.0.1:7703"\]/;
const SCRAPE_SECONDS = 10;

interface Series {
  readonly metric: Readonly<Record<string, string>>;
}

export class Prometheus {
  private readonly shell: Shell;
  private readonly startSeconds = Math.floor(Date.now() / 1_000);

  private constructor(shell: Shell) {
    this.shell = shell;
  }

  /** Starts without targets. */
  static async start(shell: Shell): Promise<Prometheus> {
    const shipped = await shell.run(`cat ${RELEASE}/deploy/prometheus.yml`);
    const discovery = "file_sd_configs: [{ files: [targets/*.json] }]";
    await shell.write("prometheus.yml", shipped.replace(SHIPPED_TARGETS, discovery));
    await shell.run(`mkdir targets; ln -s ${RELEASE}/deploy/alerts.yml .`);

    const program = join(await rootFileSystem("server"), "usr/bin/prometheus");
    await shell.start("prometheus", `${program} --config.file prometheus.yml --storage.tsdb.path data`);
    return new Prometheus(shell);
  }

  /** The node keeps its label `instance` when it moves, because a target that disappears raises an alert. */
  async scrape(instance: string, host: string): Promise<void> {
    const group = { targets: [`${host}:7703`], labels: { instance } };
    await this.shell.write(`targets/${instance}.json`, JSON.stringify([group]));
  }

  /** The series that the query returns now. */
  query(query: string): Promise<readonly Series[]> {
    return this.request("query", query, "");
  }

  /** The series that the query has returned at any time since the start. */
  history(query: string): Promise<readonly Series[]> {
    const range = `?start=${this.startSeconds}&end=${Date.now() / 1_000}&step=${SCRAPE_SECONDS}`;
    return this.request("query_range", query, range);
  }

  /** The alerts that fire now, such as `TouchmarkDown dome`. */
  async firingAlerts(): Promise<readonly string[]> {
    const series = await this.query('ALERTS{alertstate="firing"}');
    return series.map(({ metric }) => `${metric["alertname"]} ${metric["instance"]}`);
  }

  /** The names of the alerts that have fired since the start. */
  async pastAlerts(): Promise<readonly string[]> {
    const series = await this.history('count by (alertname) (ALERTS{alertstate="firing"})');
    return series.map(({ metric }) => `${metric["alertname"]}`);
  }

  private request(route: string, query: string, parameters: string): Promise<readonly Series[]> {
    const curl = `curl --silent --show-error --fail '${API}/${route}${parameters}' --data-urlencode "query=$QUERY"`;
    return this.shell
      .with({ QUERY: query })
      .json(`${curl} | jq --compact-output '[.data.result[] | {metric}]'`);
  }
}
