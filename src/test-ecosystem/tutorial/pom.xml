<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.submarine</groupId>
		<artifactId>submarine-cluster-ecosystem-tests</artifactId>
		<version>0.1.0-SNAPSHOT</version>
	</parent>

	<artifactId>submarine-cluster-tutorial-tests</artifactId>
	<name>Submarine Cluster Tutorial Tests</name>

	<properties>
		<faults.long>false</faults.long>
	</properties>

	<!-- The shop runs with this module's class path, so do not add libraries that change its auto-configuration. -->
	<dependencies>
		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-shop-example</artifactId>
			<version>${project.version}</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-session-jdbc</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-test-support</artifactId>
			<scope>test</scope>
		</dependency>
		<!-- Only the alternative in SideBySideTests has ShedLock and Spring Session JDBC on its class path. -->
		<dependency>
			<groupId>net.javacrumbs.shedlock</groupId>
			<artifactId>shedlock-spring</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>net.javacrumbs.shedlock</groupId>
			<artifactId>shedlock-provider-jdbc-template</artifactId>
			<version>${shedlock.version}</version>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-surefire-plugin</artifactId>
				<configuration>
					<systemPropertyVariables>
						<faults.long>${faults.long}</faults.long>
						<h2.bindAddress>127.0.0.1</h2.bindAddress>
					</systemPropertyVariables>
				</configuration>
			</plugin>
		</plugins>
	</build>

	<profiles>
		<profile>
			<id>long-faults</id>
			<properties>
				<faults.long>true</faults.long>
				<tests.jvm-seconds>7200</tests.jvm-seconds>
			</properties>
			<dependencies>
				<!-- Runs this module after the fault tests and the floods, whose time limits assume that the CPU is available. -->
				<dependency>
					<groupId>io.submarine</groupId>
					<artifactId>submarine-cluster-session-and-stomp-tests</artifactId>
					<version>${project.version}</version>
					<type>pom</type>
					<scope>test</scope>
				</dependency>
			</dependencies>
		</profile>
	</profiles>
</project>
