/** Handles a machine that is not logged in to Pulumi's state. */

/**
 * Without a valid login, Pulumi signs up for a temporary account if one of these variables is set. Some editors set them in
 * every terminal: https://github.com/pulumi/pulumi/tree/v3.259.0/sdk/go/common/util/agentdetect
 * The names are exact, because the user's program may need a similar variable, such as an API key.
 */
const SIGN_UP_VARIABLES = [
  "AI_AGENT",
  "ANTIGRAVITY_AGENT",
  "AUGMENT_AGENT",
  "CLAUDECODE",
  "CLAUDE_CODE",
  "CLAUDE_CODE_IS_COWORK",
  "CODEX_CI",
  "CODEX_SANDBOX",
  "CODEX_THREAD_ID",
  "COPILOT_ALLOW_ALL",
  "COPILOT_GITHUB_TOKEN",
  "COPILOT_MODEL",
  "CURSOR_AGENT",
  "CURSOR_TRACE_ID",
  "GEMINI_CLI",
  "GOOSE_PROVIDER",
  "OPENCODE",
  "OPENCODE_CALLER",
  "OPENCODE_CLIENT",
  "REPL_ID",
];

/** The user's terminal keeps these variables after `preventSignUp`, so `pulumi login` would sign up there. */
const SET_IN_TERMINAL = SIGN_UP_VARIABLES.filter(name => process.env[name]);

/** The sentence that must follow the advice to log in. It is empty in an ordinary terminal. */
export const BEFORE_LOGIN =
  SET_IN_TERMINAL.length > 0
    ? `. Before you log in, run \`unset ${SET_IN_TERMINAL.join(" ")}\`, or Pulumi signs up for a temporary account`
    : "";

/** Keeps every Pulumi CLI that this process starts from signing up for an account. */
export function preventSignUp(): void {
  for (const name of SIGN_UP_VARIABLES) Reflect.deleteProperty(process.env, name);
}

/** Returns what to do if Pulumi's stderr says that the login is missing or invalid. */
export function adviceForLogin(stderr: string): string | undefined {
  // In the project's folder, `pulumi login` uses the `backend.url` of Pulumi.yaml.
  const logIn = `\`pulumi login\` in ${process.cwd()}`;

  if (/must be set for login|requires logging in/.test(stderr))
    return `Pulumi is not logged in. Run ${logIn}, with \`--local\` if the state is on this machine${BEFORE_LOGIN}. In CI, set PULUMI_ACCESS_TOKEN`;
  if (/No credentials provided or are invalid|invalid access token/.test(stderr))
    return `Pulumi Cloud has rejected the access token. Correct PULUMI_ACCESS_TOKEN, or unset that variable and run ${logIn}${BEFORE_LOGIN}`;
  return undefined;
}
