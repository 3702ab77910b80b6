/** The functions that run when this process exits. They share a listener, because Node.js warns of more than ten. */
export const atExit = new Set<() => void>();

process.once("exit", () => {
  for (const cleanUp of atExit) cleanUp();
});
