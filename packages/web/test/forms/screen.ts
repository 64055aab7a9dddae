/** Renders the app's components without a browser. An action runs its real task, up to the first signature. */

import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { DEFAULT_CHIP_TYPE, newChipRecord, SoftwareChip } from "@touchmark/client";
import { readModel } from "@touchmark/client/files";
import { newKey, signerOf } from "@touchmark/client/keys";
import { COMMAND_NOTATION, setNotation } from "@touchmark/client/text";
import { bytesToHex, idToText } from "@touchmark/core";
import { participants } from "@touchmark/state";
import { type AnyTask, DryRunStop, TaskClient, TaskInput } from "@touchmark/tasks/internal";
import { Window } from "happy-dom";
import { type ComponentChild, Fragment, h, options, render } from "preact";
import { LocationProvider } from "preact-iso";
import { onTestFinished, vi } from "vitest";
import * as account from "../../src/account/account.ts";
import * as actions from "../../src/account/action.tsx";
import * as chips from "../../src/account/chips.ts";
import * as machineKeys from "../../src/account/machine-keys.ts";
import { registerDomains } from "../../src/declarations/registry.ts";
import { DOMAINS } from "../../src/domains.ts";
import * as models from "../../src/models/examine-model.ts";
import { selectChain, servedChain } from "../../src/network/chains.ts";
import * as network from "../../src/network/network.ts";
import { LoadTracker, type TrackedLoad, useLoad } from "../../src/network/use-load.ts";
import * as controls from "../../src/tasks/task-controls.tsx";
import * as fields from "../../src/tasks/task-fields.tsx";
import { PAGE_NOTATION } from "../../src/ui/notation.ts";

const WINDOW_PROPERTIES = ["document", "location", "history", "localStorage", "sessionStorage"] as const;

export class Screen {
  readonly window = new Window({ url: "http://localhost/" });
  readonly body = this.window.document.body;
  /** The task of the form that was rendered last. */
  task: AnyTask | undefined;
  /** What each action threw or returned. */
  readonly outcomes: Promise<unknown>[] = [];
  /** If false, a task stops once it has read and displayed its input, which costs much less. */
  runsTasks = true;
  private readonly loads = new Set<TrackedLoad>();
  private readonly effects: (() => void)[] = [];

  /** Acts as the client's participant until the test ends. */
  static async open(client: TaskClient): Promise<Screen> {
    registerDomains(DOMAINS);
    const screen = new Screen();
    screen.replaceBrowser();
    screen.watchForms();
    screen.shortenTasks();
    await screen.signIn(client);
    return screen;
  }

  async show(content: ComponentChild, path = "/"): Promise<void> {
    this.render(null);
    this.window.history.replaceState(null, "", path);
    this.render(h(LoadTracker.Provider, { value: this.loads }, h(LocationProvider, {}, content)));
    await this.settle();
  }

  /** Waits until every effect has run and nothing is loading. */
  async settle(): Promise<void> {
    for (;;) {
      await setImmediate();
      if (this.effects.length > 0) for (const effect of this.effects.splice(0)) effect();
      else if ([...this.loads].some((it) => it.state.status === "loading")) await sleep(2);
      else if (this.body.querySelector("input[aria-busy=true]")) await sleep(2);
      else return;
    }
  }

  private render(content: ComponentChild): void {
    render(content, this.body);
  }

  private replaceBrowser(): void {
    for (const name of WINDOW_PROPERTIES) vi.stubGlobal(name, this.window[name]);
    for (const name of ["addEventListener", "removeEventListener", "scrollTo"]) vi.stubGlobal(name, vi.fn());
    vi.stubGlobal("isSecureContext", true);
    setNotation(PAGE_NOTATION);
    options.requestAnimationFrame = (effect) => this.effects.push(effect);
    // These need a worker and IndexedDB.
    vi.spyOn(models, "useModel").mockImplementation((file) =>
      useLoad(
        async () => file && { model: { ...(await readModel(file)), mesh: undefined }, picture: undefined },
        [file],
      ),
    );
    vi.spyOn(chips, "chipNamed").mockImplementation(() => {
      const record = newChipRecord(DEFAULT_CHIP_TYPE);
      return Promise.resolve(new SoftwareChip(record, async (change) => change(record)));
    });
    vi.spyOn(machineKeys, "hasMachineKey").mockResolvedValue(true);
    vi.spyOn(machineKeys, "provideNewKey").mockReturnValue({ newKey: async () => signerOf(newKey()) });
    onTestFinished(async () => {
      setNotation(COMMAND_NOTATION);
      this.render(null);
      await this.settle();
      vi.restoreAllMocks();
      vi.unstubAllGlobals();
    });
  }

  private watchForms(): void {
    const [{ useTaskFields }, { RecordTasks, TaskButton }] = [fields, controls];
    vi.spyOn(fields, "useTaskFields").mockImplementation((task, given) => {
      this.task = task;
      return useTaskFields(task, given);
    });
    const marked = (content: ComponentChild) =>
      h(Fragment, null, h("span", { class: "task-buttons" }, content));
    vi.spyOn(controls, "TaskButton").mockImplementation((props) => marked(TaskButton(props)));
    vi.spyOn(controls, "RecordTasks").mockImplementation((props) => marked(RecordTasks(props)));
  }

  private shortenTasks(): void {
    const [{ identity }, { getEntry }] = [TaskInput.prototype, TaskClient.prototype];
    const runsTasks = () => this.runsTasks;
    vi.spyOn(TaskInput.prototype, "identity").mockImplementation(async function (this: TaskInput) {
      if (!runsTasks()) {
        await this.displayed();
        throw new DryRunStop([], { kind: "unknown", reason: "the test only reads the input" });
      }
      return await identity.call(this);
    });
    // Nothing is signed, so a record that has been proven stays the same.
    const entries = new Map<string, ReturnType<typeof getEntry>>();
    vi.spyOn(TaskClient.prototype, "getEntry").mockImplementation(function (this: TaskClient, key) {
      const name = `${this.chainId} ${bytesToHex(key)}`;
      const entry = entries.get(name) ?? getEntry.call(this, key);
      entries.set(name, entry);
      return entry;
    });
  }

  async signIn(client: TaskClient): Promise<void> {
    const id = await client.me();
    const { name = "", roles } = await client.require(participants, id);
    const me = {
      id,
      idText: idToText("acct", id),
      name,
      roles: roles.map((it) => it.role),
      isVerified: true,
      isSuspended: false,
    };
    vi.spyOn(network, "network").mockReturnValue({
      trusted: client.options.trusted,
      access: "members",
      channel: undefined,
      devnetService: undefined,
    });
    selectChain(servedChain());
    vi.spyOn(account, "useMe").mockReturnValue(me);
    vi.spyOn(account, "useClient").mockReturnValue(client);
    const dryRun = new TaskClient({ ...client.options, dryRun: true });
    vi.spyOn(actions, "useAction").mockReturnValue(({ run }) => {
      this.outcomes.push(run(dryRun).catch((error: unknown) => error));
      return Promise.resolve();
    });
  }
}
