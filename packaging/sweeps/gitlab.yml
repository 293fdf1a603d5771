# For .gitlab-ci.yml. Set the two variables to your copy of Waggle's repository, and to one of its
# tags or commits. The runner needs git and curl.
.waggle:
  variables:
    WAGGLE_REPOSITORY: https://github.com/your-org/waggle
    WAGGLE_VERSION: VERSION
  cache: { key: waggle-$WAGGLE_VERSION, paths: [.waggle/], when: always }
  before_script:
    - copy=$(mktemp -d)
    - git clone --quiet --filter=blob:none --no-checkout "$WAGGLE_REPOSITORY" "$copy"
    - git -C "$copy" checkout --quiet "$WAGGLE_VERSION"
    - prefix=$("$copy/script/install" --cache .waggle)
    - export PATH="$prefix/bin:$PATH"
    - export PKG_CONFIG_PATH="$prefix/lib/pkgconfig${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}"

waggle-shard:
  extends: .waggle
  parallel: 4
  script:
    # Exit code 1 means a failed run, which the merge job reports.
    - waggle run scenarios/ --profile ci --shard auto --out shards/$CI_NODE_INDEX || [ $? -eq 1 ]
  artifacts:
    when: always
    paths: [shards/]
    expire_in: 1 day

waggle-merge:
  extends: .waggle
  needs: [waggle-shard]
  when: always
  script:
    - waggle merge shards --out merged --reporter junit=merged/junit.xml
  artifacts:
    when: always
    paths: [merged/]
    reports:
      junit: merged/junit.xml
