/** The processes and materials in a machine's tags, such as "FDM" and "PLA". */
export function capabilitiesOf(tags: readonly string[]): readonly string[] {
  return tags.flatMap((tag) => {
    const [, kind, name = ""] = /^(process|material):(.+)$/.exec(tag) ?? [];
    return kind === undefined ? [] : [name.toUpperCase()];
  });
}
