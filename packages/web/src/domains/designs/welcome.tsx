import { BadgeCheck, Factory, PencilRuler, X } from "lucide-preact";
import { useState } from "preact/hooks";
import { useMe } from "../../account/account.ts";
import { Button } from "../../ui/button.tsx";

const DISMISSED = "touchmark.welcome-dismissed";
const STEPS = [
  { icon: PencilRuler, title: "Designers publish", text: "They earn a royalty on every unit." },
  { icon: Factory, title: "Makers produce", text: "Your payment is held until delivery." },
  { icon: BadgeCheck, title: "Anyone can verify", text: "Each product has its own passport." },
];

/** Introduces the marketplace to a visitor, until it is dismissed. */
export function Welcome() {
  const [isDismissed, setDismissed] = useState(localStorage.getItem(DISMISSED) !== null);
  if (useMe() !== undefined || isDismissed) return null;
  const dismiss = (): void => {
    localStorage.setItem(DISMISSED, "yes");
    setDismissed(true);
  };
  return (
    <section class="welcome stack" aria-label="Welcome">
      <div class="welcome-heading">
        <h2>Choose a design, have it made, and know where it came from</h2>
        <Button variant="quiet" small icon={X} label="Hide the welcome" onClick={dismiss} />
      </div>
      <div class="columns">
        {STEPS.map(({ icon: Icon, title, text }) => (
          <div class="with-icon welcome-step small">
            <Icon size={20} />
            <p>
              <strong>{title}</strong>
              <br />
              <span class="muted">{text}</span>
            </p>
          </div>
        ))}
      </div>
    </section>
  );
}
