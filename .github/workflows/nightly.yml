name: Nightly

on:
  schedule:
    - cron: '23 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all-parts:
    uses: ./.github/workflows/ci.yml
    with:
      options: --all

  long-faults:
    name: long-faults (${{ matrix.part }})
    runs-on: ubuntu-latest
    timeout-minutes: 360
    # GitHub limits a job to six hours, which is less than the combined timeouts of the test modules.
    strategy:
      fail-fast: false
      matrix:
        include:
          - part: processes
            options: -pl src/test-integration -am -Dtest='io/submarine/cluster/integration/**/*Tests'
          - part: side-by-side
            options: -pl src/test-ecosystem/tutorial -am -Dtest=SideBySideTests
          # Other modules depend on src/test-integration, so this part runs the short form of its tests.
          - part: other
            options: -Dfaults.long=false
    # .ci/run installs Debian's packages, as root. Tests of partitions and full disks need --privileged
    # for network namespaces and mounts, and --init reaps the processes that tests kill.
    container:
      image: debian:12
      options: --init --privileged
    env:
      LANG: C.UTF-8
    steps:
      # Before the checkout, which makes no repository without Git.
      - name: Install basic tools
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git openssl procps python3
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade tests build earlier commits.
          fetch-depth: 0
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      # .ci/run installs the JDK, MySQL and the newest PostgreSQL with micromamba.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run --install-only
      - run: mvn --batch-mode --no-transfer-progress verify -Pfull,long-faults -Dupgrade.from="$(.ci/earlier-builds)" ${{ matrix.options }}
      - name: Check that the process tests have run
        run: grep -q '<testcase ' src/test-integration/target/surefire-reports/TEST-*.DatabaseFailuresTests.xml
        if: matrix.part != 'side-by-side'
      - name: Publish the side-by-side tables, which are missing if the test was skipped
        run: tail -n +1 src/test-ecosystem/tutorial/target/side-by-side/replicas-[123].md >> "$GITHUB_STEP_SUMMARY"
        if: ${{ !cancelled() && matrix.part == 'side-by-side' }}
      - run: .ci/try-it --all
        if: matrix.part == 'other'
      - name: Keep reports and logs
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: reports-${{ matrix.part }}
          retention-days: 14
          path: |
            **/target/surefire-reports
            src/test-integration/target/faults/**/*.log
            src/**/target/screenshots

  planted-faults:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/maven >> "$GITHUB_PATH"
      - name: Install PostgreSQL, without which the tests of some faults are skipped
        run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends postgresql
      - run: .ci/planted-faults
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: planted-faults
          retention-days: 14
          path: target/planted-faults

  spring-boot:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        # The first and the newest release of each supported minor version.
        version: ['4.0.0', '4.0.10', '4.1.0', '4.1.3', '4.2.0', '4.2.1']
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/maven >> "$GITHUB_PATH"
      - run: >-
          mvn --batch-mode --no-transfer-progress verify -Pfull -pl src/test-ecosystem/spring-boot -am
          -Dtest=SpringBootVersionTests,PrivateMembersTests -Dtests.spring-boot=${{ matrix.version }}
      - name: Check that the tests have run
        run: grep -q '<testcase ' src/test-ecosystem/spring-boot/target/surefire-reports/TEST-*-${{ matrix.version }}.xml

  wine:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/maven >> "$GITHUB_PATH"
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends wine wine64
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/windows
      - name: Keep reports and logs
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: wine
          retention-days: 14
          path: |
            */target/windows.log
            */target/surefire-reports

  gradle:
    # The runner's image contains Gradle.
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/maven >> "$GITHUB_PATH"
      - run: mvn --batch-mode --no-transfer-progress package -DskipTests -pl submarine-cluster-spring-boot-starter -am
      - run: .ci/consumers gradle

  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/maven >> "$GITHUB_PATH"
      - name: Write the starter's bill of materials
        run: mvn --batch-mode --no-transfer-progress package -DskipTests -pl submarine-cluster-spring-boot-starter -am
      - uses: google/osv-scanner-action/osv-scanner-action@v2.3.8
        with:
          scan-args: --lockfile=submarine-cluster-spring-boot-starter/target/bom.json
