// This worker runs the simulator. Each message has a request and the compiled WebAssembly module.
// The worker answers it with any number of partial reports and then a report. simulator.js puts wasm_exec.js before this script.

/** @type {Promise<void> | undefined} */
let started;

/** @param {WebAssembly.Module} module */
async function start(module) {
  const go = new Go();
  go.run(await WebAssembly.instantiate(module, go.importObject)); // defines jobsim, and never ends
}

onmessage = async ({ data: { request, module } }) => {
  started ??= start(module);
  try {
    await started;
    const report = jobsim(JSON.stringify(request), (cases, partial) => postMessage({ cases, partial: JSON.parse(partial) }));
    postMessage({ report: JSON.parse(report) });
  } catch (error) {
    reportError(error); // the page replaces this worker
  }
};
