<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.submarine</groupId>
		<artifactId>submarine-cluster</artifactId>
		<version>0.1.0-SNAPSHOT</version>
	</parent>

	<artifactId>submarine-cluster-benchmarks</artifactId>
	<packaging>pom</packaging>
	<name>Submarine Cluster Benchmarks</name>
	<description>Three processes of this project beside three of plain JRaft, measured in one run; see benchmarks/README.md</description>

	<modules>
		<module>empty-application</module>
		<module>harness</module>
		<module>plain-jraft</module>
		<module>product</module>
		<module>sessions-compared</module>
		<module>pub-sub</module>
		<module>tasks-compared</module>
	</modules>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
	</properties>

	<build>
		<plugins>
			<!-- What benchmarks/run starts the processes with: the systems have class paths of their own. -->
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-dependency-plugin</artifactId>
				<executions>
					<execution>
						<id>class-path</id>
						<phase>compile</phase>
						<goals>
							<goal>build-classpath</goal>
						</goals>
						<configuration>
							<includeScope>runtime</includeScope>
							<outputFile>${project.build.directory}/class-path.txt</outputFile>
						</configuration>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>

	<profiles>
		<profile>
			<!-- A separate profile, so that the other benchmarks do not download ZooKeeper, Curator and jetcd. -->
			<id>other-locks</id>
			<modules>
				<module>other-locks</module>
			</modules>
		</profile>
	</profiles>
</project>
