/** The three ways to start an action: a button, a form, and a button that opens a form in a dialog. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Button, type ButtonStyle } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Form } from "../ui/forms/fields.tsx";
import { type Action, useAction } from "./action.tsx";

export function ActionButton<T>(props: Action<T> & ButtonStyle & { readonly disabled?: boolean }) {
  const start = useAction();
  return <Button {...props} onClick={() => start(props)} />;
}

interface ActionFormProps<T> extends Action<T> {
  /** The text of the submit button. */
  readonly submitLabel: string;
  readonly disabled?: boolean;
  /** The fields. */
  readonly children?: ComponentChildren;
}

export function ActionForm<T>(props: ActionFormProps<T>) {
  const start = useAction();
  return (
    <Form onSubmit={() => start(props)}>
      {props.children}
      <div>
        <Button submit variant="primary" disabled={props.disabled}>
          {props.submitLabel}
        </Button>
      </div>
    </Form>
  );
}

interface ActionPromptProps<T> extends Action<T>, ButtonStyle {
  /** The text of the button that opens the dialog. The children are the fields. */
  readonly buttonLabel: string;
}

export function ActionPrompt<T>(props: ActionPromptProps<T>) {
  const { variant, small, icon, label, buttonLabel, title, children } = props;
  const start = useAction();
  const [isOpen, setOpen] = useState(false);
  const onDone = (result: T): void => {
    setOpen(false);
    props.onDone?.(result);
  };
  return (
    <>
      <Button variant={variant} small={small} icon={icon} label={label} onClick={() => setOpen(true)}>
        {buttonLabel}
      </Button>
      {isOpen && (
        <Dialog title={title} onClose={() => setOpen(false)}>
          <Form onSubmit={() => start({ ...props, onDone })}>
            {children}
            <div class="dialog-actions">
              <Button onClick={() => setOpen(false)}>Cancel</Button>
              <Button submit variant="primary">
                Continue
              </Button>
            </div>
          </Form>
        </Dialog>
      )}
    </>
  );
}
