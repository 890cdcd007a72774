// Package browser tests the pages of sim/timeline and examples/playground in headless Chromium.
// It is in a separate module, so that jobsim does not depend on the browser's driver.
//
//	cd internal/dev/tools/browser && go test ./...
//
// Without Chromium the test is skipped, or fails if CI is set.
// SCREENSHOTS=DIR keeps pictures of the pages, in the light and the dark theme and in a narrow window.
package browser
