// This module runs requests in Web Workers, so that a long run cannot block the page.

/** A request is stopped if it makes no progress for this long. */
const timeoutSeconds = 30;

/** @param {string} name a file of the site */
async function download(name) {
  const response = await fetch(name);
  if (!response.ok) throw new Error(`HTTP status ${response.status}`);
  return response.blob();
}

/** Returns the compiled simulator, and the address of the workers' script. Both stay in memory, so that a new worker needs no network. */
async function load() {
  const [program, loader, worker] = await Promise.all([download("jobsim.wasm.gzip"), download("wasm_exec.js"), download("worker.js")]);
  const unpacked = new Response(program.stream().pipeThrough(new DecompressionStream("gzip")));
  const script = URL.createObjectURL(new Blob([loader, worker], { type: "text/javascript" }));
  return { module: await WebAssembly.compile(await unpacked.arrayBuffer()), script };
}
const loading = load();

/** Whether the simulator has been downloaded and compiled. */
export let hasLoaded = false;

/**
 * Says that a request has reached the time limit, and what to do.
 * @param {Question} request
 * @param {Output | undefined} partial the results so far
 */
function timeoutMessage(request, partial) {
  const stopped = `Stopped after ${timeoutSeconds} seconds`;
  if (partial) return `${stopped} without progress, so these results are incomplete. For the whole report, use the jobsim program.`;
  const remedy = request.study ? "Make sure that the retries end" : 'Choose an earlier "Stop after"'; // a study ignores that field
  return `${stopped}: this is too large for the page. ${remedy}, try a smaller Job, or use the jobsim program.`;
}

/** A Simulator runs one request at a time. */
export class Simulator {
  /** @type {Worker | undefined} */
  #worker;
  /** Ends the request in progress, if there is one. @type {((report?: Output) => void) | undefined} */
  #abort;

  /** @param {string} script */
  #startWorker(script) {
    const worker = new Worker(script);
    worker.onerror = ({ message }) => {
      this.#abort?.({ error: `The simulator stopped unexpectedly: ${message ?? "it could not start"}` });
      this.#worker = undefined;
    };
    return worker;
  }

  /**
   * Simulates a request. If a later request replaces it, the result is undefined.
   * @param {Fields & Question} request
   * @param {(cases: number, partial: Output | null) => void} [showProgress] receives the number of cases so far, and any new results
   * @returns {Promise<Output | undefined>}
   */
  async simulate(request, showProgress) {
    let module, script;
    try {
      ({ module, script } = await loading);
      hasLoaded = true;
    } catch (error) {
      return { error: `The simulator could not be loaded (${error}). Reload the page to try again.` };
    }
    this.#abort?.();
    const worker = (this.#worker ??= this.#startWorker(script));
    return new Promise((resolve) => {
      /** The results so far, which stay if the request is stopped. @type {Output | undefined} */
      let partial;
      const startTimer = () => setTimeout(() => this.#abort?.({ error: timeoutMessage(request, partial) }), timeoutSeconds * 1000);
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
        finish(report && { ...partial, ...report });
      };
      worker.onmessage = ({ data }) => {
        if (data.report) return finish(data.report);
        clearTimeout(timer);
        timer = startTimer();
        partial = data.partial ?? partial;
        showProgress?.(data.cases, data.partial);
      };
      worker.postMessage({ request, module });
    });
  }
}
