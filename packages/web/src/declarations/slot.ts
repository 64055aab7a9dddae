import { type ComponentChildren, type ComponentType, h } from "preact";
import { type Load, useLoad } from "../network/use-load.ts";
import { allDeclared, disabledDomains } from "./registry.ts";

/** A part of a page that other domains fill, so that the page does not import them. */
export class Slot<Content> {
  private readonly loaders = new Map<symbol, () => Promise<Content>>();

  /** The content appears only if a registered domain lists the result in its `sections`. */
  section(load: () => Promise<Content>): symbol {
    const section = Symbol("section");
    this.loaders.set(section, load);
    return section;
  }

  load(): Promise<readonly Content[]> {
    const loaders = allDeclared((it) => it.sections).flatMap((it) => this.loaders.get(it) ?? []);
    return Promise.all(loaders.map((load) => load()));
  }
}

/** A slot whose sections are components that all take the same props. */
export class ComponentSlot<Props extends object> extends Slot<ComponentType<Props>> {
  /** A page awaits this while it reads its record, so that the sections appear with the rest. */
  async render(props: Props): Promise<ComponentChildren> {
    return (await this.load()).map((it) => h(it, props));
  }
}

/** For a page that has no read in which to await the slot. */
export function useSlot<Content>(slot: Slot<Content>): Load<readonly Content[]> {
  return useLoad(() => slot.load(), [slot, disabledDomains.value]);
}

/** Buttons on the page of any record. */
export const RECORD_ACTIONS = new ComponentSlot<{ readonly id: string }>();
