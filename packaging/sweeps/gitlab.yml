# For .gitlab-ci.yml. Build an image from Waggle's packaging/Containerfile, push it to your
# registry, and replace registry.example.com/waggle with its name.
waggle-shard:
  image: registry.example.com/waggle
  parallel: 4
  script:
    # Exit code 1 means a failed run, which the merge job reports.
    - waggle run scenarios/ --profile ci --shard auto --out shards/$CI_NODE_INDEX || [ $? -eq 1 ]
  artifacts:
    when: always
    paths: [shards/]
    expire_in: 1 day

waggle-merge:
  image: registry.example.com/waggle
  needs: [waggle-shard]
  when: always
  script:
    - waggle merge shards --out merged --reporter junit=merged/junit.xml
  artifacts:
    when: always
    paths: [merged/]
    reports:
      junit: merged/junit.xml
