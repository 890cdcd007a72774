# This action needs a tagged release, and there is none yet. It uses the runner's Helm and Kustomize.
# Without sha256, it detects a damaged download, but not a replaced release.
# This step replaces the whatif step of the workflow in docs/repositories.md:
#
#   - if: always()
#     uses: jobsim/jobsim/.github/actions/jobsim@v0.1.0
#     with:
#       version: v0.1.0
#       command: whatif
#       args: |
#         --recursive
#         .
#         --kustomize
#         --helm-enable
#         --helm-values=charts/shop/prod.yaml
#         --fail-on=critical,not-checked
name: jobsim
description: Installs a release of jobsim, verifies its checksum, and runs lint or whatif.

inputs:
  version:
    description: The release to install, such as v0.1.0.
    required: true
  command:
    description: lint or whatif.
    default: lint
  args:
    description: The files and flags of the command, one argument on each line. No shell interprets them.
    default: |
      --recursive
      .
  sha256:
    description: The SHA-256 checksum that the archive must have. By default it comes from the release's checksums.txt.
    default: ""
  download-url:
    description: The address below which each release has a folder with its files.
    default: https://github.com/jobsim/jobsim/releases/download

runs:
  using: composite
  steps:
    # The inputs reach the scripts only as environment variables.
    - shell: bash
      run: '"$GITHUB_ACTION_PATH/install"'
      env:
        JOBSIM_VERSION: ${{ inputs.version }}
        JOBSIM_SHA256: ${{ inputs.sha256 }}
        JOBSIM_DOWNLOAD_URL: ${{ inputs.download-url }}
    - shell: bash
      run: '"$GITHUB_ACTION_PATH/check"'
      env:
        JOBSIM_COMMAND: ${{ inputs.command }}
        JOBSIM_ARGS: ${{ inputs.args }}
