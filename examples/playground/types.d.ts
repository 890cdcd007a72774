// The JSON forms of cli.PreviewRequest and cli.PreviewReport.
type Fields = Record<"manifest" | "do" | "seed" | "until", string>;
type Output = Partial<Record<"error" | "notes" | "explanation" | "tables" | "timeline" | "odds", string>>;

// Go comes from wasm_exec.js, and jobsim from wasm/main.go.
declare class Go {
  importObject: WebAssembly.Imports;
  run(instance: WebAssembly.Instance): Promise<void>;
}
declare function jobsim(request: string): string;
declare function importScripts(...urls: string[]): void;
