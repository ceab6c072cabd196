<?xml version="1.0" encoding="UTF-8"?>
<!-- Checks the files that a module is about to publish. The profile "release" calls the target that has the name of the module's packaging. -->
<project name="release-checks">

	<property name="files" value="${project.build.directory}/${project.artifactId}-${project.version}"/>
	<property name="published-pom" value="${project.build.directory}/.flattened-pom.xml"/>

	<macrodef name="require">
		<attribute name="message"/>
		<element name="that" implicit="true"/>
		<sequential>
			<fail message="@{message}">
				<condition>
					<not>
						<that/>
					</not>
				</condition>
			</fail>
		</sequential>
	</macrodef>

	<macrodef name="require-element">
		<attribute name="path"/>
		<sequential>
			<require message="${published-pom} has no value for @{path}, which Maven Central requires.">
				<matches string="${published.project.@{path}}" pattern="^[^$]+$"/>
			</require>
		</sequential>
	</macrodef>

	<macrodef name="require-entry">
		<attribute name="jar"/>
		<attribute name="name"/>
		<sequential>
			<require message="@{jar} lacks @{name}.">
				<resourceexists>
					<zipentry zipfile="@{jar}" name="@{name}"/>
				</resourceexists>
			</require>
		</sequential>
	</macrodef>

	<target name="pom">
		<!-- A copy with defused placeholders: Ant would replace them by the very values that the file lacks. -->
		<copy file="${published-pom}" tofile="${project.build.directory}/checked-pom.xml" encoding="UTF-8" overwrite="true">
			<filterchain>
				<replacestring from="$${" to="$$-{"/>
			</filterchain>
		</copy>
		<xmlproperty file="${project.build.directory}/checked-pom.xml" prefix="published"/>
		<require-element path="name"/>
		<require-element path="description"/>
		<require-element path="url"/>
		<require-element path="licenses.license.name"/>
		<require-element path="developers.developer.name"/>
		<require-element path="developers.developer.email"/>
		<require-element path="scm.connection"/>
		<require-element path="scm.url"/>
	</target>

	<target name="jar" depends="pom, library">
		<loadproperties prefix="manifest">
			<zipentry zipfile="${files}.jar" name="META-INF/MANIFEST.MF"/>
		</loadproperties>
		<require message="${files}.jar has no Automatic-Module-Name in its manifest.">
			<isset property="manifest.Automatic-Module-Name"/>
		</require>
		<require-entry jar="${files}.jar" name="META-INF/LICENSE"/>
		<require-entry jar="${files}-sources.jar" name="META-INF/MANIFEST.MF"/>
		<require-entry jar="${files}-javadoc.jar" name="index.html"/>
	</target>

	<!-- The starter and the Raft module have no API, so they bring a page that says so. -->
	<available property="has-no-api" file="${project.build.directory}/../src/main/javadoc/index.html"/>

	<!-- One public class of each module shows that the sources and the Javadoc are present. -->
	<condition property="public-class" value="io/submarine/cluster/test/TestCluster">
		<equals arg1="${project.artifactId}" arg2="submarine-cluster-test"/>
	</condition>
	<condition property="public-class" value="io/submarine/cluster/Cluster" else="io/submarine/cluster/autoconfigure/ClusterOptions">
		<equals arg1="${project.artifactId}" arg2="submarine-cluster-core"/>
	</condition>

	<target name="library" unless="has-no-api">
		<require-entry jar="${files}-sources.jar" name="${public-class}.java"/>
		<require-entry jar="${files}-javadoc.jar" name="${public-class}.html"/>
		<zipfileset id="internal-pages" src="${files}-javadoc.jar" includes="**/internal/**"/>
		<require message="${files}-javadoc.jar has pages of internal packages: see excludePackageNames in the parent's pom.">
			<resourcecount refid="internal-pages" when="equal" count="0"/>
		</require>
	</target>

</project>
