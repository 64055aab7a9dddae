import { InputError } from "@touchmark/client";
import { closestMatch } from "@touchmark/core";
import { ROLES, type Role } from "@touchmark/state";
import type { Field } from "../runtime/field.ts";
import { parsed } from "./parsed.ts";

export function parseRole(text: string): Role {
  const role = ROLES.find((it) => it.toLowerCase() === text.toLowerCase());
  if (role !== undefined) return role;
  const suggestion = closestMatch(text, ROLES);
  const hint = suggestion === undefined ? "" : ` (did you mean ${suggestion}?)`;
  throw new InputError(`unknown role ${JSON.stringify(text)}${hint}`, `Choose from ${ROLES.join(", ")}.`);
}

/** A form lists `offered`. The field accepts any role, so that the task can explain why it refuses one. */
export function roleField(label: string, hint: string | undefined, offered: Iterable<Role>): Field<Role> {
  const options = [...offered].map((value) => ({
    value,
    label: value.replaceAll(/[A-Z]/g, (it) => ` ${it.toLowerCase()}`).replace(/^./, (it) => it.toUpperCase()),
  }));
  return parsed<Role>(label, hint, {
    control: { kind: "options", load: () => options },
    argument: "role",
    parse: parseRole,
    display: (it) => it,
  });
}
