import { Check, X } from "lucide-preact";
import "./steps.css";

const STATES = { done: "done", current: "current step", problem: "reached", ahead: "not yet" } as const;

export type Step = readonly [label: string, state: keyof typeof STATES];

/** The progress of a process with a few steps. */
export function Steps({ label, steps }: { readonly label: string; readonly steps: readonly Step[] }) {
  return (
    <ol class="steps" aria-label={label}>
      {steps.map(([text, state]) => (
        <li key={text} data-state={state}>
          <span class="step-mark">
            {state === "done" && <Check size={13} strokeWidth={3} />}
            {state === "problem" && <X size={13} strokeWidth={3} />}
          </span>
          {text}
          <span class="visually-hidden">: {STATES[state]}</span>
        </li>
      ))}
    </ol>
  );
}
