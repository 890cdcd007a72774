// This module runs requests in Web Workers, so that a long run cannot block the page.

/** A request is stopped if it makes no progress for this long. */
const timeoutSeconds = 30;

const compiled = fetch("jobsim.wasm.gzip").then(async (response) => {
  if (!response.ok || !response.body) throw new Error(`HTTP status ${response.status}`);
  const program = new Response(response.body.pipeThrough(new DecompressionStream("gzip")));
  return WebAssembly.compile(await program.arrayBuffer());
});

/** Whether the simulator has been downloaded and compiled. */
export let hasLoaded = false;

/** A Simulator runs one request at a time. */
export class Simulator {
  /** The worker loads with the page, so that the page then works offline. @type {Worker | undefined} */
  #worker = this.#startWorker();
  /** Ends the request in progress, if there is one. @type {((report?: Output) => void) | undefined} */
  #abort;

  #startWorker() {
    const worker = new Worker("worker.js");
    worker.onerror = ({ message }) => {
      this.#abort?.({ error: `The simulator stopped unexpectedly: ${message ?? "it could not start"}` });
      this.#worker = undefined;
    };
    return worker;
  }

  /**
   * Simulates a request. If a later request replaces it, the result is undefined.
   * @param {Fields & Question} request
   * @param {(partial: Output) => void} [showPartial] receives the results so far
   * @returns {Promise<Output | undefined>}
   */
  async simulate(request, showPartial) {
    let module;
    try {
      module = await compiled;
      hasLoaded = true;
    } catch (error) {
      return { error: `The simulator could not be loaded (${error}). Reload the page to try again.` };
    }
    this.#abort?.();
    const worker = (this.#worker ??= this.#startWorker());
    return new Promise((resolve) => {
      const error = `Stopped after ${timeoutSeconds} seconds: this is too large for the page. Use fewer pods, or use the jobsim program.`;
      const startTimer = () => setTimeout(() => this.#abort?.({ error }), timeoutSeconds * 1000);
      let timer = startTimer();
      /** @param {Output} [report] */
      const finish = (report) => {
        clearTimeout(timer);
        this.#abort = undefined;
        worker.onmessage = null;
        resolve(report);
      };
      this.#abort = (report) => {
        worker.terminate();
        worker.onerror = null;
        this.#worker = undefined;
        finish(report);
      };
      worker.onmessage = ({ data }) => {
        if (data.report) return finish(data.report);
        clearTimeout(timer);
        timer = startTimer();
        if (data.partial) showPartial?.(data.partial);
      };
      worker.postMessage({ request, module });
    });
  }
}
