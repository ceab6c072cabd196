<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.submarine</groupId>
		<artifactId>submarine-cluster</artifactId>
		<version>0.1.0-SNAPSHOT</version>
		<relativePath>../../pom.xml</relativePath>
	</parent>

	<artifactId>submarine-cluster-ecosystem-tests</artifactId>
	<packaging>pom</packaging>
	<name>Submarine Cluster Ecosystem Tests</name>
	<description>The starter in applications with other versions and libraries than it was built with</description>

	<modules>
		<module>spring-boot</module>
		<module>libraries</module>
		<module>other-starters</module>
		<module>local-state</module>
		<module>rate-limits</module>
		<module>database</module>
		<module>console</module>
		<module>sessions-and-stomp</module>
		<module>tutorial</module>
	</modules>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
		<!-- That their libraries differ from those of our build is the point. -->
		<enforcer.skip>true</enforcer.skip>
		<mdep.analyze.skip>true</mdep.analyze.skip>
	</properties>

	<dependencies>
		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-spring-boot-starter</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webmvc</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-actuator</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-test</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-surefire-plugin</artifactId>
				<executions>
					<execution>
						<id>default-test</id>
						<phase>${tests.slow-phase}</phase>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>
</project>
