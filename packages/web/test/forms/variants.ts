/** Fills in a form through its controls, and submits each of its variants. */

import { setImmediate } from "node:timers/promises";
import { InputError, TransactionError } from "@touchmark/client";
import { must } from "@touchmark/core";
import {
  type AnyField,
  type AnyTask,
  DryRunStop,
  despiteWarningsField,
  type Entries,
} from "@touchmark/tasks/internal";
import { editorOf, splitRow } from "@touchmark/tasks/internal/forms";
import { type Element, type HTMLInputElement, HTMLSelectElement, type HTMLTextAreaElement } from "happy-dom";
import { h } from "preact";
import { expect } from "vitest";
import { TaskForm } from "../../src/tasks/task-controls.tsx";
import { ownPageOf } from "../../src/views/task-pages.ts";
import type { Screen } from "./screen.ts";

type Control = HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement;

export interface Question {
  readonly task: AnyTask;
  readonly label: string;
  /** Undefined for a control that the page has added. */
  readonly field: AnyField | undefined;
  readonly placeholder: string;
  /** The values of the form's lists. */
  readonly chosen: readonly string[];
}

/** What a user would enter. */
export type Answers = (question: Question) => string | File;

/** A longer list, such as that of all countries, holds data and not variants. One value is tried. */
const OPTIONS_MAX = 8;

function labelOf(control: Control): string {
  const label = control.closest(".choice")?.querySelector("span") ?? control.closest(".field")?.firstChild;
  return control.getAttribute("aria-label") ?? label?.firstChild?.textContent ?? "";
}

function isToggle(control: Control): control is HTMLInputElement & { type: "checkbox" | "radio" } {
  return control.type === "checkbox" || control.type === "radio";
}

/** The part of a row's answer that belongs in this control. */
function cellOf(field: AnyField, control: Control, answer: string): string {
  const editor = editorOf(field);
  const columns = editor.kind === "row" ? editor.columns : [];
  return must(
    splitRow(columns, answer)[columns.findIndex((it) => it.label === labelOf(control))],
    "the cell",
  );
}

/** These tasks need any one of several optional values, which a form cannot mark as required. */
const NEEDS_ONE_VALUE =
  /proposal is empty|nothing to (?:record|change)|has no outcome|a note or a report|units or their order/;

/** A task may refuse because of the ledger's state. It must not reject its input, or fail in any other way. */
export function expectAccepted(outcome: unknown, description: string): void {
  const isAccepted =
    outcome instanceof InputError
      ? outcome.field === undefined && (outcome.code !== "USAGE" || NEEDS_ONE_VALUE.test(outcome.message))
      : outcome instanceof DryRunStop || outcome instanceof TransactionError || !(outcome instanceof Error);
  expect.soft(isAccepted, `${description}: ${outcome}`).toBe(true);
}

export class FormVariants {
  private readonly screen: Screen;
  private readonly form: Element;
  private readonly answers: Answers;
  private readonly entered = new WeakMap<Control, string | File>();
  /** The tasks and controls with which the form has been submitted complete. */
  private readonly layouts = new Set<string>();

  constructor(screen: Screen, form: Element | null, answers: Answers) {
    this.screen = screen;
    this.form = form ?? expect.unreachable(`there is no form in: ${screen.body.textContent}`);
    this.answers = answers;
  }

  /**
   * Submits each choice with only the required values. Then it submits each set of controls with all values.
   * Optional values can exclude each other, so the task only reads those.
   */
  async submitAll({ runsTasks = true } = {}): Promise<void> {
    this.screen.runsTasks = runsTasks;
    await this.forEachChoice(async (choice) => {
      // A drop zone has no `required` attribute.
      await this.fill((it) => it.required || it.closest(".drop-zone") !== null);
      await this.submit(choice);
    });
    for (const button of this.form.querySelectorAll("button"))
      if (button.type === "button" && button.textContent.startsWith("Add a ")) button.click();
    await setImmediate();
    this.screen.runsTasks = false;
    await this.forEachChoice(async (choice) => {
      await this.fill(() => true);
      if (!this.layouts.has(this.layout())) await this.submit(`${choice}, all values`);
    });
    this.screen.runsTasks = true;
  }

  private controls(): readonly Control[] {
    // An answer includes its unit, so the control for the unit stays as it is.
    return (["select", "input", "textarea"] as const)
      .flatMap((it) => [...this.form.querySelectorAll(it)])
      .filter((it) => !it.matches(".unit-input"));
  }

  private layout(): string {
    return `${this.screen.task?.name} ${this.controls().map((it) => `${labelOf(it)} ${this.entered.has(it)}`)}`;
  }

  private set(control: Control, properties: object): void {
    Object.assign(control, properties);
    for (const type of ["input", "change"]) control.dispatchEvent(new this.screen.window.Event(type));
  }

  private async change(control: Control, properties: object): Promise<void> {
    this.set(control, properties);
    await this.screen.settle();
  }

  /** Changes one list, checkbox or radio button at a time, and then restores it. */
  private async forEachChoice(visit: (choice: string) => Promise<void>): Promise<void> {
    await visit("defaults");
    for (const control of this.controls().filter((it) => !it.closest(".form-row"))) {
      if (control instanceof HTMLSelectElement) {
        const before = control.value;
        for (const { value } of control.options.length > OPTIONS_MAX ? [] : [...control.options]) {
          if (value === before || value === "") continue;
          await this.change(control, { value });
          await visit(`${labelOf(control)} is ${value}`);
        }
        if (control.value !== before) await this.change(control, { value: before });
      } else if (isToggle(control) && !control.checked) {
        const selected = this.controls().find(
          (it) => isToggle(it) && it.type === "radio" && it.name === control.name && it.checked,
        );
        await this.change(control, { checked: true });
        await visit(labelOf(control));
        await this.change(selected ?? control, { checked: selected !== undefined });
      }
    }
  }

  private async fill(isWanted: (control: Control) => boolean): Promise<void> {
    const task = must(this.screen.task, "the form's task");
    const fieldOf = (label: string | undefined) =>
      Object.values(task.input).find((it) => it.options.label === label);
    // A choice can replace other controls, so the choices come first.
    for (const it of this.form.querySelectorAll("select"))
      if (it.required && it.value === "") await this.change(it, { selectedIndex: 1 });
    const controls = this.controls();
    const ask = (label: string, placeholder = "") => {
      const chosen = controls.flatMap((it) => (it instanceof HTMLSelectElement ? it.value : []));
      return this.answers({ task, label, field: fieldOf(label), placeholder, chosen });
    };
    const needsAnswer = (it: Control) => isWanted(it) && (it.value === "" || this.entered.has(it));
    for (const control of controls) {
      const rowField = fieldOf(control.closest(".form-row")?.parentElement?.firstChild?.textContent);
      if (rowField !== undefined) {
        if (needsAnswer(control))
          await this.enter(control, cellOf(rowField, control, `${ask(rowField.options.label)}`));
      } else if (isToggle(control)) {
        const group = control.closest("fieldset");
        const isRequired =
          control.type === "radio" || fieldOf(group?.firstChild?.textContent)?.options.isRequired;
        if (isRequired && ![...(group?.querySelectorAll("input") ?? [])].some((it) => it.checked))
          await this.change(control, { checked: true });
      } else if (!(control instanceof HTMLSelectElement) && needsAnswer(control))
        await this.enter(control, ask(labelOf(control), control.placeholder));
    }
    await this.screen.settle();
  }

  private async enter(control: Control, answer: string | File): Promise<void> {
    if (this.entered.get(control) === answer) return;
    this.entered.set(control, answer);
    this.set(
      control,
      typeof answer === "string"
        ? { value: control.type === "datetime-local" ? answer.replace("Z", "") : answer }
        : { files: [answer] },
    );
    // The cells of a row need a render between two changes. A task's own fields do not.
    if (control.closest("fieldset") !== null) await setImmediate();
  }

  private async submit(variant: string): Promise<void> {
    const { screen, form } = this;
    const description = `${screen.window.location.pathname} ${screen.task?.name} (${variant})`;
    this.layouts.add(this.layout());
    form.dispatchEvent(new screen.window.Event("submit"));
    await screen.settle();
    const problem = form.querySelector("[role=alert]")?.textContent;
    // A form that has started from its record refuses to send it unchanged.
    if (screen.outcomes.length === 0 && problem?.includes("nothing to change")) return;
    expectAccepted(
      await (screen.outcomes.pop() ?? new Error(`no task was started: ${problem}`)),
      description,
    );
  }
}

export function hasGeneratedForm({ name }: AnyTask): boolean {
  return ownPageOf(name) === undefined;
}

/**
 * Checks that a task's generated form has one labelled control for each field, and submits its variants.
 * The stories in packages/tasks/test/stories run the tasks themselves.
 */
export async function checkGeneratedForm(
  screen: Screen,
  task: AnyTask,
  answers: Answers,
  initial: Entries = {},
): Promise<void> {
  await screen.show(h(TaskForm, { task, initial }));
  const shown = [...screen.body.querySelectorAll(".field > label, legend, .choice > span")].filter(
    (it) => !it.closest(".form-row"),
  );
  for (const { kind, options } of Object.values(task.input)) {
    if (["provided", "currency"].includes(kind.control.kind) || options.condition) continue;
    // The confirmation asks for the acknowledgement, beside the warnings.
    if (kind === despiteWarningsField.kind) continue;
    const matching = shown.filter((it) => it.firstChild?.textContent === options.label);
    expect.soft(matching.length, `controls for "${options.label}" in ${task.name}`).toBe(1);
  }
  await new FormVariants(screen, screen.body.querySelector("form"), answers).submitAll({ runsTasks: false });
}
