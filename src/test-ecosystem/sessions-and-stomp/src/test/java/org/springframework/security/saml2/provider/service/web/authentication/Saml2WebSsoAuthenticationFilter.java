package org.springframework.security.saml2.provider.service.web.authentication;

import org.springframework.web.filter.CompositeFilter;

/**
 * Stands in for Spring Security's filter, which the library knows only by name. The real
 * module depends on OpenSAML, which is not in Maven Central.
 */
public class Saml2WebSsoAuthenticationFilter extends CompositeFilter {

}
