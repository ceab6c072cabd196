<?xml version="1.0" encoding="UTF-8"?>
<!-- Writes one coverage report for the modules of the library, and fails if a package is below the limit. -->
<project name="coverage" default="check">

	<property name="root" location="${ant.file.coverage}/../../.."/>
	<property name="core" location="${root}/submarine-cluster-core"/>
	<property name="raft" location="${root}/submarine-cluster-raft"/>
	<property name="autoconfigure" location="${root}/submarine-cluster-autoconfigure"/>

	<taskdef name="report" classname="org.jacoco.ant.ReportTask"/>

	<target name="check">
		<report>
			<executiondata>
				<file file="${core}/target/jacoco.exec"/>
				<file file="${raft}/target/jacoco.exec"/>
				<file file="${autoconfigure}/target/jacoco.exec"/>
			</executiondata>
			<structure name="Submarine Cluster">
				<classfiles>
					<fileset dir="${core}/target/classes" includes="**/*.class">
						<!-- Leaves out the classes that protoc generates, which have no source file in src/main/java. -->
						<present targetdir="${core}/src/main/java">
							<regexpmapper from="^([^$]*)(\$.*)?\.class" to="\1.java"/>
						</present>
					</fileset>
					<fileset dir="${raft}/target/classes" includes="**/*.class"/>
					<fileset dir="${autoconfigure}/target/classes" includes="**/*.class"/>
				</classfiles>
				<sourcefiles encoding="UTF-8">
					<fileset dir="${core}/src/main/java"/>
					<fileset dir="${raft}/src/main/java"/>
					<fileset dir="${autoconfigure}/src/main/java"/>
				</sourcefiles>
			</structure>
			<html destdir="${root}/target/coverage"/>
			<csv destfile="${root}/target/coverage/coverage.csv"/>
			<check>
				<!-- Many tests of the integrations are in src/test-ecosystem and src/test-docs, which this report does not include. -->
				<rule element="PACKAGE" includes="io.submarine.cluster.internal.*:io.submarine.cluster.metadata"
				      excludes="io.submarine.cluster.internal.integration.*">
					<limit counter="LINE" value="COVEREDRATIO" minimum="0.85"/>
				</rule>
				<rule element="PACKAGE" includes="io.submarine.cluster.internal.integration.localstate">
					<limit counter="LINE" value="COVEREDRATIO" minimum="0.85"/>
				</rule>
			</check>
		</report>
	</target>

</project>
