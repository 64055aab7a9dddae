/** The "try it" form of a GET route. */

import { ApiError } from "@touchmark/client";
import { Play } from "lucide-preact";
import { useState } from "preact/hooks";
import { useClient } from "../account/account.ts";
import { currentChain } from "../network/chains.ts";
import { useLoad } from "../network/use-load.ts";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { CodeText } from "../ui/code-text.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { ErrorNotice, Loading } from "../ui/states.tsx";
import { typeText } from "./api-schema.tsx";
import { type ApiRoute, requestPath, textOf } from "./openapi.ts";

const SHOWN_CHARACTERS_MAX = 100_000;

/** Each request is a new object, so that sending the same path again repeats it. */
function Response({ request }: { readonly request: { readonly path: string } }) {
  const { api } = useClient();
  const load = useLoad(() => api.unvalidated(request), [api, request]);

  if (load.status === "loading") return <Loading lines={2} />;
  if (load.status === "failed") {
    const { error } = load;
    return (
      <>
        {error instanceof ApiError && <Badge tone="danger">{`${error.status} ${error.code}`}</Badge>}
        <ErrorNotice error={error} />
      </>
    );
  }

  const text = JSON.stringify(load.value, undefined, 2);
  const shown =
    text.length > SHOWN_CHARACTERS_MAX ? `${text.slice(0, SHOWN_CHARACTERS_MAX)}\n… (cut short)` : text;
  return (
    <>
      <div role="status">
        <Badge tone="success">200 OK</Badge>
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard user must be able to scroll a long response */}
      <section class="api-response" aria-label={`Response to ${request.path}`} tabIndex={0}>
        <pre>{shown}</pre>
      </section>
    </>
  );
}

export function RequestForm({ route }: { readonly route: ApiRoute }) {
  const [values, setValues] = useState<ReadonlyMap<string, string>>(new Map());
  const [request, setRequest] = useState<{ readonly path: string } | undefined>(undefined);
  const path = requestPath(route, values);
  const isJson = route.responses.some((it) => it.status === "200" && it.types.includes("application/json"));
  return (
    <Form onSubmit={() => isJson && setRequest({ path })}>
      <h3>Try it</h3>
      {route.parameters.length > 0 && (
        <div class="columns">
          {route.parameters.map(({ name, isRequired, description, schema }) => (
            <TextField
              label={isRequired ? name : `${name} (optional)`}
              hint={<CodeText text={description} />}
              example={textOf(schema["default"]) || typeText(schema)}
              required={isRequired}
              value={values.get(name) ?? ""}
              onChange={(value) => setValues(new Map([...values, [name, value]]))}
            />
          ))}
        </div>
      )}
      <div class="api-command small">
        <Copyable text={`curl '${currentChain().url}${path}'`} />
      </div>
      {isJson ? (
        <div>
          <Button submit small icon={Play}>
            Send request
          </Button>
        </div>
      ) : (
        <p class="muted small">This route returns a stream or a file. Run the command to try it.</p>
      )}
      {request && <Response request={request} />}
    </Form>
  );
}
