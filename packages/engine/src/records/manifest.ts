/**
 * A manifest declares a module's data: its keyspaces, entities and refusal codes. The state store, the node's
 * API, the client and the CLI derive their tables from the manifests in the ledger's catalog.
 */
import { assert, type Fields, type Id, type IdKind, type TupleOf } from "@touchmark/core";
import type { Keyspace } from "../store/keyspace.ts";
import type { RoleRights, StaffArea } from "../store/staff-roles.ts";

type KeyspaceName = Pick<Keyspace<unknown, unknown>, "name" | "number">;

export interface Manifest {
  readonly name: string;
  /** Every keyspace of the module, including its entities. */
  readonly keyspaces: readonly KeyspaceName[];
  /** The CLI help for each of the module's nouns, such as `pay` in `touchmark pay transfer`. */
  readonly commands: Readonly<Record<string, string>>;
  /** L-6: numbers appear in receipts and are never reused. N-72: the API serves the message and advice. */
  readonly refusals: Readonly<Record<string, readonly [number: number, message: string, advice: string]>>;
  /** I-20: the private keyspaces and events that staff and auditors may read, by area. */
  readonly staffAreas?: Readonly<Partial<Record<StaffArea, Partial<RoleRights>>>>;
  /** G-5: the kinds of proposal that the module adds. */
  readonly actions?: readonly ActionFormat[];
  /** A preview treats these as empty, because most senders may not read them. Their absence causes no refusal. */
  readonly unreadInPreview?: readonly KeyspaceName[];
  /** A preview reads these only after a refusal with one of the `codes`, which an entry could have prevented. */
  readonly readAfterRefusal?: readonly {
    readonly keyspace: KeyspaceName;
    readonly codes: readonly string[];
  }[];
  /** L-55: these hold copies of events. The charge for an event also covers its copy. */
  readonly eventCopies?: readonly KeyspaceName[];
}

export interface ActionRule {
  /** The approvals needed from the current validator set. */
  readonly threshold: "quorum" | "majority";
  /** The parameter holding the delay from passing to execution. If absent, execution is immediate. */
  readonly delay: "parametersDelay" | "roleDelay" | "fundDelay" | undefined;
  /** G-3: whether verified participants can veto the action with `proposal.memberVote`. */
  readonly veto: boolean;
}

/** A kind of proposal. Its number is part of the wire format. */
export interface ActionFormat<Name extends string = string, F extends Fields = Fields> {
  readonly name: Name;
  readonly number: number;
  readonly fields: F;
  readonly rule: ActionRule;
  /** Identifies what the action applies to. A proposer can have one pending proposal per kind and target. */
  target(fields: TupleOf<F>): Uint8Array;
  /** Set if the action removes the validator of its target, which must be a participant. */
  readonly removesValidator?: boolean;
}

/** Infers the types of the name and the fields. */
export function actionFormat<Name extends string, const F extends Fields>(
  format: ActionFormat<Name, F>,
): ActionFormat<Name, F> {
  return format;
}

/** The decoded values of a union of formats. */
export type ActionOf<Format> =
  Format extends ActionFormat<infer Name, infer F> ? { readonly kind: Name } & TupleOf<F> : never;

interface EntityOptions<Field = string> {
  /** The singular name. If it is one of the manifest's `commands`, the CLI adds `show` and `list` to it. */
  readonly noun: string;
  /** The path of the field that names a record, such as "terms.name". An id stands for the name of its own record. */
  readonly namedBy?: string;
  /** The API path segment. Defaults to the keyspace name. */
  readonly path?: string;
  /** The fields that the CLI's `list` command shows. Set only if the API lists the entity. */
  readonly columns?: readonly Field[];
  /**
   * N-48: the entity's permanent number in the node's index of links between records. If set, the node
   * generates API routes for the entity, with filters by related id and by status.
   */
  readonly linkIndex?: number;
}

/** A keyspace whose records users look up by id or code. */
export interface Entity<K = unknown, V = unknown> extends Keyspace<K, V>, EntityOptions {
  readonly path: string;
  /** The prefix of the entity's ids. Undefined if the key is not an id. */
  readonly idKind: IdKind | undefined;
}

export interface ListedEntity<K = unknown, V = unknown> extends Entity<K, V> {
  readonly columns: readonly string[];
}

export interface LinkedEntity extends Entity<Id<IdKind>> {
  readonly idKind: IdKind;
  readonly linkIndex: number;
}

export function entity<K, V, const Options extends EntityOptions<keyof V & string>>(
  space: Keyspace<K, V>,
  options: Options,
): Entity<K, V> & Options {
  const { shape } = space.key;
  const idKind = shape.kind === "id" ? shape.of : undefined;
  assert(idKind !== undefined || options.linkIndex === undefined, `${space.name} must be keyed by id`);
  return { ...space, ...options, path: options.path ?? space.name, idKind };
}

export function hasColumns(it: Entity): it is ListedEntity {
  return it.columns !== undefined;
}

export function isLinked(it: Entity): it is LinkedEntity {
  return it.linkIndex !== undefined;
}

export function assertUnique(label: string, values: readonly (string | number)[], names?: string[]): void {
  const duplicate = values.find((value, index) => values.indexOf(value) !== index);
  const by = names && `, by ${names.filter((_, index) => values[index] === duplicate).join(" and ")}`;
  assert(duplicate === undefined, `${label} ${duplicate} is declared twice${by ?? ""}`);
}
