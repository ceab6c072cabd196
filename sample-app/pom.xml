<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.submarine</groupId>
		<artifactId>submarine-cluster</artifactId>
		<version>0.1.0-SNAPSHOT</version>
	</parent>

	<artifactId>sample-app</artifactId>
	<name>Submarine Workbench Sample</name>
	<description>Notebook servers and interpreter processes that form a cluster</description>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
	</properties>

	<dependencies>
		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-spring-boot-starter</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webmvc</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-websocket</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-actuator</artifactId>
		</dependency>
		<!-- Does nothing without the Spring profile "secured". -->
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-security</artifactId>
		</dependency>
		<dependency>
			<groupId>io.micrometer</groupId>
			<artifactId>micrometer-registry-prometheus</artifactId>
			<scope>runtime</scope>
		</dependency>
		<!-- For database mode. Unused unless spring.datasource.url is set. -->
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-jdbc</artifactId>
		</dependency>
		<dependency>
			<groupId>org.postgresql</groupId>
			<artifactId>postgresql</artifactId>
			<scope>runtime</scope>
		</dependency>
		<!-- Lets users try database mode with one instance, without installing a database. -->
		<dependency>
			<groupId>com.h2database</groupId>
			<artifactId>h2</artifactId>
			<scope>runtime</scope>
		</dependency>

		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-test-support</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-test</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<finalName>sample-app</finalName>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-surefire-plugin</artifactId>
				<configuration>
					<forkCount>3</forkCount>
				</configuration>
				<executions>
					<!-- Most of these tests start the sample, and some need curl, OpenSSL or Python. -->
					<execution>
						<id>default-test</id>
						<phase>${tests.slow-phase}</phase>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.springframework.boot</groupId>
				<artifactId>spring-boot-maven-plugin</artifactId>
				<executions>
					<execution>
						<goals>
							<goal>repackage</goal>
						</goals>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-dependency-plugin</artifactId>
				<configuration>
					<!-- As in any Boot application, starters stand for what they bring. -->
					<ignoredUnusedDeclaredDependencies>
						<dependency>io.submarine:submarine-cluster-spring-boot-starter</dependency>
						<dependency>org.springframework.boot:spring-boot-starter-*</dependency>
					</ignoredUnusedDeclaredDependencies>
					<ignoredUsedUndeclaredDependencies>
						<dependency>io.submarine:submarine-cluster-autoconfigure</dependency>
						<dependency>com.fasterxml.jackson.core:jackson-annotations</dependency>
						<dependency>io.submarine:submarine-cluster-core</dependency>
						<dependency>jakarta.annotation:jakarta.annotation-api</dependency>
						<dependency>org.apache.tomcat.embed:*</dependency>
						<dependency>org.assertj:*</dependency>
						<dependency>org.awaitility:*</dependency>
						<dependency>org.jspecify:*</dependency>
						<dependency>org.junit.jupiter:*</dependency>
						<dependency>org.mockito:*</dependency>
						<dependency>org.slf4j:*</dependency>
						<dependency>org.springframework*:*</dependency>
						<dependency>org.yaml:snakeyaml</dependency>
						<dependency>tools.jackson.core:*</dependency>
					</ignoredUsedUndeclaredDependencies>
					<ignoredNonTestScopedDependencies>
						<dependency>io.submarine:submarine-cluster-autoconfigure</dependency>
						<dependency>jakarta.annotation:jakarta.annotation-api</dependency>
						<dependency>org.yaml:snakeyaml</dependency>
					</ignoredNonTestScopedDependencies>
				</configuration>
			</plugin>
		</plugins>
	</build>
</project>
