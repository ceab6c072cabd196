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
	<description>Measures this project beside its peers; see benchmarks/README.md</description>

	<modules>
		<module>application</module>
		<module>empty-application</module>
		<module>etcd-zookeeper</module>
		<module>harness</module>
		<module>plain-jraft</module>
		<module>product</module>
		<module>tasks-compared</module>
	</modules>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
	</properties>

	<build>
		<plugins>
			<!-- Each system has its own class path, with which the harness starts its processes. -->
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
			<!-- The benchmarks get the static checks for test code, which do not include NullAway. -->
			<id>full</id>
			<properties>
				<!-- Each system that is compared brings its own dependencies. -->
				<enforcer.skip>true</enforcer.skip>
				<mdep.analyze.skip>true</mdep.analyze.skip>
			</properties>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-compiler-plugin</artifactId>
						<executions>
							<execution>
								<id>default-compile</id>
								<configuration>
									<compilerArgs>
										<arg>-Xlint:${compiler.lint}</arg>
										<arg>-XDcompilePolicy=simple</arg>
										<arg>--should-stop=ifError=FLOW</arg>
										<arg>-Xplugin:ErrorProne -Xep:DefaultLocale:ERROR -Xep:NullAway:OFF</arg>
									</compilerArgs>
								</configuration>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
	</profiles>
</project>
