// This module runs requests in a Web Worker, so that a long run cannot block the page.

/** A request is stopped if it makes no progress for this long. */
const timeoutSeconds = 30;

const compiled = fetch("jobsim.wasm.gzip").then(async (response) => {
  if (!response.ok || !response.body) throw new Error(`HTTP status ${response.status}`);
  const program = new Response(response.body.pipeThrough(new DecompressionStream("gzip")));
  return WebAssembly.compile(await program.arrayBuffer());
});

/** Whether the simulator has been downloaded and compiled. */
export let hasLoaded = false;

/** @type {Worker | undefined} */
let worker;
/** Ends the request in progress, if there is one. @type {((report?: Output) => void) | undefined} */
let abort;

/**
 * Simulates a request. If a later request replaces it, the result is undefined.
 * @param {Fields & Question} request
 * @param {(partial: Output) => void} showPartial receives the results so far
 * @returns {Promise<Output | undefined>}
 */
export async function simulate(request, showPartial) {
  let module;
  try {
    module = await compiled;
    hasLoaded = true;
  } catch (error) {
    return { error: `The simulator could not be loaded (${error}). Reload the page to try again.` };
  }
  abort?.();
  if (!worker) {
    worker = new Worker("worker.js");
    worker.postMessage(module);
  }
  const current = worker;
  return new Promise((resolve) => {
    const error = `Stopped after ${timeoutSeconds} seconds: this is too large for the page. Use fewer pods, or use the jobsim program.`;
    const startTimer = () => setTimeout(() => abort?.({ error }), timeoutSeconds * 1000);
    let timer = startTimer();
    /** @param {Output} [report] */
    const finish = (report) => {
      clearTimeout(timer);
      abort = undefined;
      current.onmessage = current.onerror = null;
      resolve(report);
    };
    abort = (report) => {
      current.terminate();
      worker = undefined;
      finish(report);
    };
    current.onmessage = ({ data }) => {
      if (data.report) return finish(data.report);
      clearTimeout(timer);
      timer = startTimer();
      if (data.partial) showPartial(data.partial);
    };
    current.onerror = ({ message }) => abort?.({ error: `The simulator stopped unexpectedly: ${message ?? "it could not start"}` });
    current.postMessage(request);
  });
}
