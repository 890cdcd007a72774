apply
kind: Job
---- 
----
STDIN:2: invalid Yaml document separator: only a comment may follow ---
STDIN:1: Job: Object 'apiVersion' is missing; a manifest is an object with apiVersion, kind and metadata
