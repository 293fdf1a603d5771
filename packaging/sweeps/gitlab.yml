# For .gitlab-ci.yml. Yours to fill in: an image with waggle.
waggle-shard:
  image: registry.example.com/waggle
  parallel: 4
  script:
    # A red run (1) is for the merge to tell.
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
