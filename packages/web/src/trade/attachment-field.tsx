import type { ComponentProps } from "preact";
import { useEffect } from "preact/hooks";
import { FileField } from "../ui/forms/fields.tsx";

/** Forgets its files when it is hidden. It looks empty when it returns, so a form must not send the earlier ones. */
export function AttachmentField(props: ComponentProps<typeof FileField>) {
  useEffect(() => () => props.onChange([]), []);
  return <FileField {...props} />;
}
