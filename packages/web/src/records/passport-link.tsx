import type { ComponentChildren, ComponentProps } from "preact";
import { useMe } from "../account/account.ts";
import { ButtonLink } from "../ui/button.tsx";

/** The public passport has no viewer, so it warns even a unit's buyer that the open order has not paid the designer. */
export function usePassportHref(subject: string): string {
  return `${useMe() === undefined ? "/p" : "/units/passport"}/${subject}`;
}

type PassportButtonProps = Pick<ComponentProps<typeof ButtonLink>, "small" | "label"> & {
  /** The id of a unit, piece, batch or seal. */
  readonly of: string;
};

export function PassportButton({ of, ...props }: PassportButtonProps) {
  return (
    <ButtonLink {...props} href={usePassportHref(of)}>
      Passport
    </ButtonLink>
  );
}

interface PassportAnchorProps {
  readonly of: string;
  readonly "aria-label"?: string;
  readonly children: ComponentChildren;
}

export function PassportAnchor({ of, ...props }: PassportAnchorProps) {
  return <a {...props} href={usePassportHref(of)} />;
}
