import { disabledDomainError } from "@touchmark/tasks/internal";
import { CircleOff } from "lucide-preact";
import { Page } from "../ui/page.tsx";
import { Empty } from "../ui/states.tsx";
import { capitalize } from "../ui/text.ts";

export function DisabledPage({ domain }: { readonly domain: string }) {
  const { message, advice } = disabledDomainError(domain);
  return (
    <Page title="Not enabled">
      <Empty icon={CircleOff} title={capitalize(message)}>
        {advice}
      </Empty>
    </Page>
  );
}
