/**
 * Nominal typing: `Height` and `View` are both numbers, but neither is assignable to the other. The mark
 * exists only at compile time. Each name is a separate property, so that nested brands combine instead of
 * collapsing to `never`.
 */
declare const brandMark: unique symbol;

export type Brand<Base, Name extends string> = Base & {
  readonly [brandMark]: { readonly [Mark in Name]: true };
};
